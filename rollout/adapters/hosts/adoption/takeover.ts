import type { CodedProblem, EtcdSpec } from "../../../../config";
import { finalStage, hostFlags, layoutOf, trustRevision } from "../../../../manifests";
import type { Takeover } from "../../../ports";
import { problemsOf } from "./problems";
import type { RunningEtcd } from "./running";

/** What runs on a host. */
export interface Found {
  /** A member that somebody else has set up. */
  etcd?: RunningEtcd | undefined;
  /** Whether this program has installed a member. An interrupted takeover leaves such hosts next to others. */
  isOwn: boolean;
}

/** The takeover of all members that somebody else has set up. `found`: by host. */
export function takeoverOf(spec: EtcdSpec, found: Found[]): Takeover {
  const members = found.flatMap(({ etcd }, ordinal) => (etcd ? [{ spec, ordinal, etcd }] : []));
  const problems = [
    ...found.flatMap(({ etcd, isOwn }, ordinal) => (etcd || isOwn ? [] : [notRunning(spec, ordinal)])),
    ...members.flatMap(problemsOf),
  ];
  // Settings that all members share are reported once.
  const isSame = (one: CodedProblem, other: CodedProblem) => one.path === other.path && one.fix === other.fix;
  const distinct = problems.filter((problem, i) => problems.findIndex((each) => isSame(each, problem)) === i);
  return { problems: distinct, notes: [...keptNotes(spec, members), ...flagNotes(spec, members)] };
}

function notRunning({ hosts }: EtcdSpec, ordinal: number): CodedProblem {
  const { service, members } = hosts!;
  return {
    code: "ETCD_HOST_MISMATCH",
    path: "etcd:adopt",
    value: true,
    rule: `${members[ordinal]!.name} runs no etcd as the service ${service}`,
    fix: "Start it, or set service to the name of its unit. To create a new cluster, leave adopt out",
  };
}

interface Member {
  ordinal: number;
  etcd: RunningEtcd;
}

function keptNotes({ hosts }: EtcdSpec, members: Member[]): string[] {
  if (members.length === 0) return [];
  const { unit, replaced } = layoutOf(hosts!);
  const names = members.map(({ ordinal }) => hosts!.members[ordinal]!.name).join(", ");
  const paths = [...new Set(members.map(({ etcd }) => etcd.unitPath))];
  const files = paths.map((path) => (path === unit ? `is kept as ${replaced}` : `stays at ${path}`)).join(" or ");
  return [
    `takes over ${names}: the data, the cluster's ID, and the members' IDs and names stay. The former service file ${files}; the files that it names stay, too`,
  ];
}

/** One line for each flag that changes. Members with the same change share a line. */
function flagNotes(spec: EtcdSpec, members: Member[]): string[] {
  const [ca] = spec.tls?.trustedCAs ?? [];
  const revision = ca && "pem" in ca ? trustRevision(ca.pem) : undefined;
  const lines = new Map<string, string[]>();
  for (const { ordinal, etcd } of members) {
    const next = hostFlags(spec, ordinal, { stage: finalStage(spec), trustRevision: revision });
    const names = [...new Set([...Object.keys(etcd.flags), ...Object.keys(next)])].sort();
    for (const name of names) {
      if (etcd.flags[name] === next[name]) continue;
      const line = `--${name}: ${etcd.flags[name] ?? "(none)"} => ${next[name] ?? "(none)"}`;
      lines.set(line, [...(lines.get(line) ?? []), spec.hosts!.members[ordinal]!.name]);
    }
  }
  return [...lines].map(([line, names]) => (spec.replicas === 1 ? line : `${names.join(", ")}: ${line}`));
}
