import type { EtcdSpec } from "../../config";
import { layoutOf } from "../../manifests";
import type { FoundHost, InstalledEtcd } from "../ports";
import { hasTls } from "./running-tls";
import { replacedDropIns } from "./unit-file";
import { keptSettings } from "./unit-settings";

/** Lines for the preview: what an adoption keeps, and the changes that it always makes. */
export function adoptionNotes(spec: EtcdSpec, found: FoundHost[]): string[] {
  const { members, user } = spec.hosts!;
  const adopted = found.flatMap(({ etcd }, ordinal) => (etcd ? [{ name: members[ordinal]!.name, etcd }] : []));
  if (adopted.length === 0) return [];
  const { unit, replaced, tls } = layoutOf(spec.hosts!);
  const paths = [...new Set(adopted.map(({ etcd }) => etcd.unitPath))];
  const files = paths.map((path) => (path === unit ? `is kept as ${replaced}` : `stays at ${path}`)).join(" or ");
  const always = [
    "get this package's unit, with its sandbox",
    "also serve clients and metrics on 127.0.0.1",
    ...(adopted.some(({ etcd }) => hasTls(etcd))
      ? [`read certificates and one trust bundle from ${tls}`, "use mutual TLS with their peers"]
      : []),
  ];
  const byLine = new Map<string, string[]>();
  for (const { name, etcd } of adopted)
    for (const line of linesOf(etcd, user)) byLine.set(line, [...(byLine.get(line) ?? []), name]);
  return [
    `adopts ${adopted.map(({ name }) => name).join(", ")}: the data, the cluster's ID, and the members' IDs, names and settings stay. The previous unit file ${files}; the files that it names stay, too`,
    `as in every adoption, the members ${always.join("; ")}`,
    ...[...byLine].map(([line, names]) => `${names.join(", ")}: ${line}`),
  ];
}

/** Names the settings of a unit without their values, which may be secrets. */
function linesOf(etcd: InstalledEtcd, user: string): string[] {
  const kept = [...new Set(keptSettings(etcd, user).map(({ name }) => name))];
  return [
    etcd.user === user ? `etcd keeps running as ${user}` : `etcd runs as ${user} instead of ${etcd.user}`,
    ...replacedDropIns(etcd).map((path) => `${path} is renamed to ${path}.replaced`),
    ...(kept.length > 0 ? [`these settings of the unit stay, in a drop-in: ${kept.join(", ")}`] : []),
  ];
}
