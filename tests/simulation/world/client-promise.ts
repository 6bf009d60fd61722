import type { EtcdSpec } from "../../../config";
import { trustBundleName } from "../../../config";
import type { Application, ClientFiles } from "./application";
import { accepts } from "./leaves";
import { bundleOf, secretsOf } from "./pods";
import type { PreviewResult } from "./program";
import { isRevoked } from "./revocation";
import type { World } from "./world";

/* What a preview promises to applications, read from its text as a user would, and whether they then work. */

/** Lines that only mention an application, such as "the update restarts it", excuse nothing. */
const LOSS = /lose access|cannot restart/;

/** The warnings, and the lines under "Clients", which say that this application may stop working. */
export function covering({ warnings, notes }: Pick<PreviewResult, "warnings" | "notes">, application: Application) {
  const heading = notes.indexOf("Clients:");
  const section = heading < 0 ? [] : notes.slice(heading + 1);
  const end = section.findIndex((line) => !line.startsWith("  "));
  const name = new RegExp(`/${application.name}\\b|deletes Secret ${secretOf(application)},`);
  return [...warnings, ...section.slice(0, end)].filter((line) => LOSS.test(line) && name.test(line));
}

export function secretOf(application: Application): string {
  return secretsOf(application.template)[0]!;
}

/** Why its running pods, or a pod that started now, could not connect. */
export function troubleOf(world: World, application: Application, spec: EtcdSpec): string[] {
  const { name, pods, readsCaFile } = application;
  const running = pods.flatMap((pod) => (pod.process && !pod.isMisled ? refusals(world, pod.name, pod.process) : []));
  const secret = world.certManager.secrets.get(secretOf(application));
  if (!secret) return [...running, `the next pod of ${name} lacks Secret ${secretOf(application)}`];
  const bundle = readsCaFile ? secret.ca : bundleOf(world.configMaps.get(trustBundleName(spec)));
  return [...running, ...refusals(world, `the next pod of ${name}`, { leaf: secret.certificate, bundle })];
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
