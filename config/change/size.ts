import { MAX_REPLICAS } from "../input";
import { memberDnsNames } from "../names";
import { peerServiceHosts } from "../peer-services";
import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";
import { promotionFloor, promotionRisk } from "../versions";
import { configKey, diffSpecs } from "./diff";
import { isRotation } from "./kinds";
import type { FieldChange } from "./types";

/** Whether members are added or removed. */
export function isSizeChange(old: EtcdSpec, next: EtcdSpec): boolean {
  return old.replicas !== next.replicas;
}

/**
 * The changes that are not a result of scaling. Certificates contain the names of all members, so scaling reissues
 * them. Adding or removing the peer Service names does not count as a separate operation either.
 */
export function changesWithoutSize(old: EtcdSpec, next: EtcdSpec, changes: FieldChange[]): FieldChange[] {
  const keepsNames = old.replicas === next.replicas && old.service?.stablePeers === next.service?.stablePeers;
  if (keepsNames || next.hosts) return changes;
  const [least, most] = [old.replicas, next.replicas].sort((a, b) => a - b) as [number, number];
  const added = Array.from({ length: most - least }, (_, index) => memberDnsNames(next, least + index)).flat();
  const names = [...added, ...peerServiceHosts(next, MAX_REPLICAS)];
  const [before, after] = [old, next].map((spec) => withoutNames(spec, names)) as [EtcdSpec, EtcdSpec];
  return diffSpecs(before, after).filter(({ path }) => path !== "replicas");
}

function withoutNames(spec: EtcdSpec, names: string[]): EtcdSpec {
  if (!spec.tls) return spec;
  const certificates = spec.tls.certificates.map((certificate) => ({
    ...certificate,
    dnsNames: certificate.dnsNames.filter((name) => !names.includes(name)),
  }));
  return { ...spec, tls: { ...spec.tls, certificates } };
}

/** Problems with a change to `replicas`. `others`: the changes that are not a result of it. */
export function* sizeProblems(old: EtcdSpec, next: EtcdSpec, others: FieldChange[]): Iterable<ConfigProblem> {
  if (!isSizeChange(old, next) || next.hosts) return;
  const other = !old.tls !== !next.tls ? "tls" : isRotation(old, next) ? "tls.rotate" : operationIn(others);
  if (other !== undefined) {
    const rule = "must be changed in a separate update, because it adds or removes members";
    yield problem("replicas", next.replicas, rule, `Change it in one update and ${keyName(other)} in another`);
  }
  const floor = promotionFloor(next.version);
  if (next.replicas > old.replicas && floor !== undefined) {
    const rule = `requires etcd ${floor} or later to add members, because ${promotionRisk(next.version)}`;
    yield problem("replicas", next.replicas, rule, `Set ${keyName("version")} to ${floor} or later first`);
  }
}

function operationIn(changes: FieldChange[]): string | undefined {
  return changes.map(({ path }) => configKey(path)).find((path) => path === "version" || path.startsWith("tls."));
}
