import type { EtcdSpec } from "../../../config";
import { trustBundleName } from "../../../config";
import { commonNameOf, subjectAltNames } from "../../../engine/x509";
import type { Application, ClientFiles } from "./application";
import { accepts } from "./leaves";
import { bundleOf, secretsOf } from "./pods";
import { isRevoked } from "./revocation";
import type { World } from "./world";

/* Which applications a refusal names, read from its text as a user would, and whether applications work. */

/** The lines of a refusal that say that this application would lose access. */
export function naming(lines: string[], application: Application): string[] {
  const name = new RegExp(`/${application.name}\\b.* lose access`);
  return lines.filter((line) => name.test(line));
}

/** The entries that a refusal offers for `acceptChanges`. */
export function offeredEntries(message: string): string[] {
  const lists = [...message.matchAll(/add (".*") to \S*acceptChanges/g)];
  return [...new Set(lists.flatMap(([, list]) => JSON.parse(`[${list}]`)))];
}

export function secretOf(application: Application): string {
  return secretsOf(application.template)[0]!;
}

/** Why its running pods, or a pod that started now, could not connect. */
export function troubleOf(world: World, application: Application, spec: EtcdSpec): string[] {
  const { name, pods, readsCaFile } = application;
  const running = pods.flatMap((pod) => (pod.process && !pod.isMisled ? denials(world, pod.name, pod.process) : []));
  const secret = world.certManager.secrets.get(secretOf(application));
  if (!secret) return [...running, `the next pod of ${name} lacks Secret ${secretOf(application)}`];
  const bundle = readsCaFile ? secret.ca : bundleOf(world.configMaps.get(trustBundleName(spec)));
  return [...running, ...denials(world, `the next pod of ${name}`, { leaf: secret.certificate, bundle })];
}

/** Besides the handshakes: the allowed names, and the user. */
function denials(world: World, name: string, files: ClientFiles): string[] {
  const lists = world.raft.members.flatMap(
    ({ process }) => process?.flags?.find((flag) => flag.startsWith("--client-cert-allowed-hostname=")) ?? [],
  );
  const isShown = (each: string): boolean => subjectAltNames(files.leaf).includes(`DNS:${each}`);
  const user = commonNameOf(files.leaf) ?? "";
  return [
    ...refusals(world, name, files),
    ...(lists.every((flag) => flag.split("=")[1]!.split(",").some(isShown)) ? [] : [`${name} has no allowed name`]),
    ...(world.etcdUser && !(user in world.accounts.known.users) ? [`${name} signs in as ${user}, who is no user`] : []),
  ];
}

/** The handshakes between a client and the members that would fail now. */
export function refusals(world: World, name: string, { leaf, bundle }: ClientFiles): string[] {
  const now = world.now();
  return world.raft.members.flatMap(({ name: member, process }) => {
    if (!process) return [];
    if (process.stage.client === "plain") return `${member} serves no TLS to ${name}`;
    if (!accepts(process.trust, leaf, now) || isRevoked(process, leaf))
      return `${member} refuses the certificate of ${name}`;
    return accepts(bundle, process.serverLeaf(), now) ? [] : `${name} refuses the certificate of ${member}`;
  });
}
