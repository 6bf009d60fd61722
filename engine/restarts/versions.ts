import {
  type CodedProblem,
  codedProblem,
  type EtcdSpec,
  isNewerMinor,
  jumpProblem,
  keyName,
  type Minor,
  memberNames,
  minorOf,
  minorsBetween,
  nextMinor,
} from "../../config";
import { type Cluster, FatalError } from "../cluster";
import type { VersionStep } from "../plan";
import { type LivePod, type MemberVersions, tolerate } from "../ports";

/** The versions that the members report, read at one moment. */
export interface LiveVersions {
  members: ({ name: string } & MemberVersions)[];
  /** Members that did not answer. */
  silent: string[];
}

/**
 * Queries every member's versions. A member that has no pod or does not answer is listed in `silent`, without an error.
 */
export async function readVersions(cluster: Cluster, pods: LivePod[]): Promise<LiveVersions> {
  const names = memberNames(cluster.spec);
  const answers = await Promise.all(
    names.map(async (name) => {
      const pod = pods.find((candidate) => candidate.name === name && candidate.ready && !candidate.terminating);
      const versions = pod && (await cluster.versions(pod).catch(tolerate("no-answer")));
      return versions ? { name, ...versions } : undefined;
    }),
  );
  return {
    members: answers.filter((answer) => answer !== undefined),
    silent: names.filter((_, index) => answers[index] === undefined),
  };
}

/** Steps before the first restart and after the last one, as far as the members' answers show them. */
export interface VersionPlan {
  before: VersionStep[];
  after: VersionStep[];
}

const NOTHING: VersionPlan = { before: [], after: [] };

/** An interrupted update may have left a downgrade enabled, which cannot be detected while no member answers. */
const ASK: VersionPlan = { before: [], after: [{ kind: "version-ask" }] };

/** A new cluster has this version until its leader has reached every member, which a DNS cache can delay. */
const UNDECIDED = "3.0";

/** Plans the steps of a version change. `restarts` says whether members will restart with the spec's version. */
export function planVersions({ version }: EtcdSpec, live: LiveVersions, restarts: boolean): VersionPlan {
  if (live.members.length === 0) return restarts ? NOTHING : ASK;
  const target = minorOf(version);
  const downgrade = downgradeOf(live);
  const before: VersionStep[] = [];
  if (downgrade !== undefined && downgrade !== target) before.push({ kind: "version-cancel", to: downgrade });
  if ((restarts || downgrade === target) && mustDowngrade(live, target))
    before.push({ kind: "version-downgrade", to: target });
  if (restarts && needsSnapshot(live, target)) before.push({ kind: "version-snapshot" });
  const arrives = restarts || downgrade === target || live.members.every(({ server }) => minorOf(server) === target);
  const isNew = clusterRelease(live) === UNDECIDED;
  const differs =
    expectedRelease(live, target) !== target || (clusterRelease(live) !== target && !isNew) || downgrade !== undefined;
  return { before, after: arrives && differs ? [{ kind: "version-settle", to: target }] : [] };
}

/** The target release of the enabled downgrade, if any. */
export function downgradeOf({ members }: LiveVersions): Minor | undefined {
  const [to] = members.flatMap(({ downgradeTo }) => (downgradeTo === undefined ? [] : [downgradeTo]));
  return to === undefined ? undefined : minorOf(to);
}

/** The cluster version that the members report; the newest one if they differ. */
export function clusterRelease({ members }: LiveVersions): Minor | undefined {
  const all = members.flatMap(({ cluster }) => (cluster === undefined ? [] : [minorOf(cluster)]));
  return all.sort((a, b) => minorsBetween(a, b)).at(0);
}

/**
 * The cluster version now, or as it will be in a few seconds. The cluster follows its oldest member automatically,
 * unless a downgrade is enabled. A downgrade to a release other than `target` is ignored, because the update cancels it
 * first.
 */
export function expectedRelease(live: LiveVersions, target: Minor): Minor {
  const [oldest] = live.members.map(({ server }) => minorOf(server)).sort((a, b) => minorsBetween(b, a));
  const now = clusterRelease(live) ?? oldest!;
  return downgradeOf(live) !== target && isNewerMinor(oldest!, now) ? oldest! : now;
}

/**
 * Why a member must not start with the spec's version now; undefined if it may. While an upgrade is being reverted,
 * every pod may be recreated from the newer template. The cluster version then rises, and older members cannot join.
 * `answerDeadline` is the monotonic time until which to wait for a member to report its version.
 */
export function startProblem(
  cluster: Cluster,
  pods: LivePod[],
  live: LiveVersions,
  answerDeadline: number,
): string | undefined {
  const target = minorOf(cluster.spec.version);
  if (live.members.length === 0) {
    const hopeless = pods.length > 0 && pods.every(({ trouble }) => trouble !== undefined);
    if (hopeless || cluster.ports.clock.monotonic() >= answerDeadline) return undefined;
    return "no member has reported its etcd version yet";
  }
  const release = expectedRelease(live, target);
  if (!isNewerMinor(release, target)) return undefined;
  return `the cluster has moved to etcd ${release} in the meantime, and a member with ${target} would not start: run the update again`;
}

/** Whether members on `target` need a downgrade first. Without one they would not start, or not with the current data. */
function mustDowngrade(live: LiveVersions, target: Minor): boolean {
  if (isNewerMinor(expectedRelease(live, target), target)) return true;
  return live.members.some(({ storage }) => storage !== undefined && isNewerMinor(minorOf(storage), target));
}

/**
 * Before 3.7.4, etcd 3.7 cannot read the log entries that 3.5 members write at startup, and a member reads all entries
 * after its last snapshot. Having written a snapshot proves nothing: 3.6 also writes one early while replaying its log.
 */
export function needsSnapshot({ members, silent }: LiveVersions, target: Minor): boolean {
  if (target !== "3.7" || !members.every(isOf36)) return false;
  // The step needs every member, so it must not block the repair of an upgrade that stalled at its first member.
  return silent.length === 0 || members.some(({ snapshots }) => snapshots === 0);
}

function isOf36({ server }: MemberVersions): boolean {
  return minorOf(server) === "3.6";
}

/**
 * Throws `FatalError` if a member with the spec's image runs a newer minor release than the spec says. The cluster has
 * not been prepared for that release, and once every member runs it, the only way back is a downgrade.
 */
export function refuseNewerRelease({ version, image, hosts }: EtcdSpec, updated: LivePod[], live: LiveVersions): void {
  const found = live.members.find(
    ({ name, server }) => isNewerMinor(minorOf(server), minorOf(version)) && updated.some((pod) => pod.name === name),
  );
  // On hosts, the binary determines the release.
  if (!found || hosts) return;
  throw new FatalError(
    "ETCD_VERSION_MISMATCH",
    `the image ${image} contains etcd ${found.server}, but ${keyName("version")} is ${version}, so no member restarts after ${found.name}. To upgrade, set ${keyName("version")} to ${found.server}. Otherwise set ${keyName("image")} to an image of etcd ${minorOf(version)}`,
  );
}

/** Why the members cannot be restarted one at a time with the spec's version. */
export function versionProblems({ version }: EtcdSpec, live: LiveVersions): CodedProblem[] {
  for (const { name, server } of live.members) {
    const problem = jumpProblem(server, version);
    if (problem)
      return [
        {
          code: "ETCD_VERSION_MISMATCH",
          path: "etcd:version",
          value: version,
          ...problem,
          rule: `${problem.rule}; ${name} runs ${server}`,
        },
      ];
  }
  const target = minorOf(version);
  const cluster = live.members.length > 0 ? expectedRelease(live, target) : target;
  if (Math.abs(minorsBetween(cluster, target)) <= 1) return [];
  const rule = `must be at most one minor release away from the cluster's version, ${cluster}`;
  const fix = `Go to ${nextMinor(cluster, Math.sign(minorsBetween(cluster, target)))} first`;
  return [codedProblem("ETCD_VERSION_MISMATCH", "version", version, rule, fix)];
}

/**
 * Reports a problem if the minor release changes while no member reports its version. Going back to `from`, the version
 * of the last update, is allowed, because a version change may be what broke the members.
 */
export function silenceProblem({ version }: EtcdSpec, live: LiveVersions, from: string | undefined): CodedProblem[] {
  if (live.members.length > 0 || from === undefined || minorOf(from) === minorOf(version)) return [];
  const rule = `must not change the minor release of etcd while no member reports its version (${live.silent.join(", ") || "there are no members"})`;
  const fix = `Fix the members first, with ${keyName("version")} ${from}`;
  return [codedProblem("ETCD_NO_ANSWER", "version", version, rule, fix)];
}

/** Preview notes on the consequences of a version change. */
export function versionNotes(spec: EtcdSpec, live: LiveVersions, restarts: boolean): string[] {
  const { version } = spec;
  const running = [...new Set(live.members.map(({ server }) => server))].sort();
  if (running.length === 0 || running.every((each) => each === version)) return [];
  if (!restarts)
    return spec.hosts && running.some((each) => minorOf(each) !== minorOf(version)) ? [otherBinary(spec, running)] : [];
  const target = minorOf(version);
  return [`etcd ${running.join(", ")} -> ${version}${storageChange(live, target)}${consequence(live, target)}`];
}

/** etcd 3.5 members do not report their storage version. */
function storageChange({ members }: LiveVersions, target: Minor): string {
  const now = [...new Set(members.map(({ storage, server }) => minorOf(storage ?? server)))].sort();
  return now.every((each) => each === target) ? "" : `, storage version ${now.join(", ")} -> ${target}`;
}

function otherBinary({ version, hosts }: EtcdSpec, running: string[]): string {
  return `members run etcd ${running.join(", ")}, but ${keyName("version")} is ${version}. Replace ${hosts!.binary} on every host and set rollout.restart, or set binary.file, which is copied to the hosts`;
}

function consequence(live: LiveVersions, target: Minor): string {
  const steps = minorsBetween(expectedRelease(live, target), target);
  if (steps > 0) return `; when every member runs ${target}, going back requires a downgrade`;
  if (steps < 0) return `; features of ${nextMinor(target)} become unavailable once the downgrade is enabled`;
  return "";
}
