import { type CodedProblem, type EtcdSpec, minorOf } from "../../config";
import { finalStage, peerScheme } from "../../manifests";
import { mismatch } from "../adoption";
import type { HostFacts, KeptData } from "../ports";

/** The scheme comes from the host, because a TLS change may have been interrupted. */
export function keptOn(spec: EtcdSpec, { name: member, place, kept }: HostFacts): KeptData {
  const scheme = place.scheme ?? kept?.scheme ?? peerScheme(finalStage(spec));
  return { name: spec.name, member, hosts: hostsOf(spec), version: spec.version, scheme };
}

function hostsOf({ hosts }: EtcdSpec): string[] {
  return hosts!.members.map(({ name, address }) => `${name}=${address}`).sort();
}

/** Why members of this spec would not find each other, or could not read the data. */
export function keptProblems(spec: EtcdSpec, facts: HostFacts[]): CodedProblem[] {
  const all = facts.map(({ name, kept, hasData }) => (kept && hasData ? [...differences(spec, name, kept)] : []));
  return all.find((problems) => problems.length > 0) ?? [];
}

function* differences(spec: EtcdSpec, host: string, kept: KeptData): Iterable<CodedProblem> {
  const has = `${host} has the data of an earlier cluster`;
  const or = `For an empty cluster, move ${spec.hosts!.dataDir}/member away on every host`;
  if (kept.name !== spec.name)
    yield mismatch("name", spec.name, `${has}, ${kept.name}`, `Set that name to start with its data. ${or}`);
  if (kept.member !== host || [...kept.hosts].sort().join() !== hostsOf(spec).join()) {
    const rule = `${has}, as ${kept.member} among ${kept.hosts.join(", ")}`;
    yield mismatch("hosts", undefined, rule, `List these hosts to start with their data. ${or}`);
  }
  if (minorOf(kept.version) !== minorOf(spec.version)) {
    const fix = `Set it to ${kept.version}, and change it when the cluster runs. ${or}`;
    yield mismatch("version", spec.version, `${has}, written by etcd ${kept.version}`, fix);
  }
  if (kept.scheme === "https" && !spec.tls) {
    const fix = `Set tls, and remove it when the cluster runs. ${or}`;
    yield mismatch("tls", undefined, `${has}, whose members know each other by https URLs`, fix);
  }
}
