import type { EtcdSpec } from "../../../../config";
import { layoutOf, trustRevision } from "../../../../manifests";
import type { AdoptionProblem, HostsAdoption } from "../../../ports";
import { type Candidate, mismatch, nameOf, nextFlags } from "./candidate";
import { settingWarnings } from "./lost-settings";
import { listenerWarnings, problemsOf } from "./problems";
import { requiredNames, tlsWarnings } from "./tls-problems";
import { replacedDropIns, unitChanges } from "./unit-settings";

/** What runs on a host. `etcd`: a member that somebody else set up. */
export interface Found
  extends Partial<Pick<Candidate, "etcd" | "lacksBinary" | "hasTwoCas" | "refusesUpdates" | "access">> {
  /** What the service runs instead of etcd. */
  other?: string | undefined;
  /** Whether this program has installed a member. An interrupted adoption leaves a mix of both kinds of hosts. */
  isOwn: boolean;
}

const CONTAINERS =
  "etcd in a container cannot be adopted: create a new cluster, and restore a snapshot into it (docs/hosts-adoption.md)";

/** Plans the adoption of all members that somebody else set up. `found` has one entry per host. */
export function adoptionOf(spec: EtcdSpec, found: Found[]): HostsAdoption {
  const members = found.flatMap(({ etcd, ...host }, ordinal) => (etcd ? [{ ...host, spec, ordinal, etcd }] : []));
  const problems = [
    ...found.flatMap(({ etcd, isOwn, other }, ordinal) => (etcd || isOwn ? [] : [notRunning(spec, ordinal, other)])),
    ...members.flatMap(problemsOf),
  ];
  // Settings that all members share are reported once.
  const isSame = (one: AdoptionProblem, other: AdoptionProblem): boolean =>
    one.path === other.path && one.fix === other.fix;
  const distinct = problems.filter((problem, i) => problems.findIndex((each) => isSame(each, problem)) === i);
  const [ca] = spec.tls?.trustedCAs ?? [];
  const revision = ca && "pem" in ca ? trustRevision(ca.pem) : undefined;
  return {
    problems: [...distinct, ...unevenDataDirs(spec, members)],
    notes: [
      ...keptNotes(spec, members),
      ...shared(members, (member) => [...unitNotes(member), ...flagNotes(member, revision)]),
    ],
    warnings: shared(members, (member) =>
      [tlsWarnings, listenerWarnings, settingWarnings, unitWarnings].flatMap((find) => find(member)),
    ),
    requiredNames: members.flatMap(requiredNames),
    versions: Object.fromEntries(
      members.flatMap((each) => (each.etcd.version ? [[nameOf(each), each.etcd.version]] : [])),
    ),
  };
}

function notRunning({ hosts }: EtcdSpec, ordinal: number, other: string | undefined): AdoptionProblem {
  const { service, members } = hosts!;
  const { name } = members[ordinal]!;
  if (other)
    return mismatch("adopt", true, `the service ${service} on ${name} runs ${other} instead of etcd`, CONTAINERS);
  const fix = `Start it, or set service to the name of its unit. To create a new cluster, leave adopt out. ${CONTAINERS}`;
  return mismatch("adopt", true, `${name} runs no etcd as the service ${service}`, fix);
}

function unevenDataDirs({ hosts }: EtcdSpec, members: Candidate[]): AdoptionProblem[] {
  const paths = new Set(members.map(({ etcd }) => etcd.flags["data-dir"]));
  if (paths.size < 2) return [];
  const rule = `must be the same on all hosts, but the members use ${[...paths].join(", ")}`;
  const fix = "On one host at a time, stop etcd, move its data to a common path, and start etcd with that";
  return [mismatch("dataDir", hosts!.dataDir, rule, fix)];
}

function keptNotes({ hosts }: EtcdSpec, members: Candidate[]): string[] {
  if (members.length === 0) return [];
  const { unit, replaced } = layoutOf(hosts!);
  const names = members.map(nameOf).join(", ");
  const paths = [...new Set(members.map(({ etcd }) => etcd.unitPath))];
  const files = paths.map((path) => (path === unit ? `is kept as ${replaced}` : `stays at ${path}`)).join(" or ");
  return [
    `adopts ${names}: the data, the cluster's ID, and the members' IDs and names stay. The previous unit file ${files}; the files that it names stay, too`,
  ];
}

function unitNotes(member: Candidate): string[] {
  const { kept } = unitChanges(member);
  return [
    ...replacedDropIns(member.etcd).map((path) => `${path} is renamed to ${path}.replaced`),
    ...(kept.length > 0 ? [`these settings of the unit stay, in a drop-in: ${kept.join("; ")}`] : []),
  ];
}

function unitWarnings(member: Candidate): string[] {
  const { lost } = unitChanges(member);
  const fix = `\`systemctl edit ${member.spec.hosts!.service}\``;
  const [wanted, found] = [member.spec.hosts!.user, member.etcd.user];
  return [
    ...(wanted === found ? [] : [`will run as ${wanted} instead of ${found}. To prevent that, set user to ${found}`]),
    ...(lost.length > 0
      ? [`loses these settings of its unit: ${lost.join("; ")}. If you need one, add it afterwards with ${fix}`]
      : []),
  ];
}

/** One line for each flag that changes. */
function flagNotes(member: Candidate, revision: string | undefined): string[] {
  const [{ flags }, next] = [member.etcd, nextFlags(member, revision)];
  return [...new Set([...Object.keys(flags), ...Object.keys(next)])]
    .sort()
    .filter((name) => flags[name] !== next[name])
    .map((name) => `--${name}: ${flags[name] ?? "(none)"} => ${next[name] ?? "(none)"}`);
}

/** Merges identical lines from several members into one. */
function shared(members: Candidate[], linesOf: (member: Candidate) => string[]): string[] {
  const names = new Map<string, string[]>();
  for (const member of members)
    for (const line of linesOf(member)) names.set(line, [...(names.get(line) ?? []), nameOf(member)]);
  const isAlone = members[0]?.spec.replicas === 1;
  return [...names].map(([line, all]) => (isAlone && line.startsWith("--") ? line : `${all.join(", ")}: ${line}`));
}
