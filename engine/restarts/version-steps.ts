import { describeProblem, keyName, type Minor, minorOf, minorsBetween, nextMinor } from "../../config";
import { CALL_DEADLINE_MS, type Cluster, FatalError, type Journal, type Observation, overdue } from "../cluster";
import { readHealth } from "../members";
import { displayText, type VersionStep } from "../plan";
import type { Plan } from "./plan";
import {
  clusterRelease,
  downgradeOf,
  type LiveVersions,
  planVersions,
  readVersions,
  silenceProblem,
  versionProblems,
} from "./versions";

/** Whether a plan restarts any member. */
export function restarts({ steps }: Pick<Plan, "steps">): boolean {
  return steps.some(({ kind }) => kind === "restart");
}

/**
 * Prepares the cluster for members with the spec's version, before the first of them starts. Returns the steps that are
 * left for after the last restart.
 */
export async function prepareVersion(
  cluster: Cluster,
  plan: Plan,
  journal: Journal,
  from: string | undefined,
): Promise<VersionStep[]> {
  const live = await awaitVersions(cluster, restarts(plan) ? from : undefined);
  const { before, after } = planVersions(cluster.spec, live, restarts(plan));
  await perform(cluster, before, journal);
  if (restarts(plan) && live.members.length > 0) await awaitNeighbour(cluster);
  return after;
}

/** How long to wait for an answer from a cluster that this update has not changed, in milliseconds. */
export const NO_ANSWER_TIMEOUT_MS = 30_000;

/** Each poll queries every member, so the interval is longer than the default. */
const POLL = { intervalMs: 500 };

/**
 * Finishes a version change after the restarts. This includes steps that could not be planned earlier because no member
 * answered.
 */
export async function settleVersion(cluster: Cluster, planned: VersionStep[], journal: Journal): Promise<void> {
  await perform(cluster, planned, journal);
  const live = await awaitAnswer(cluster);
  if (!live) return;
  const { before, after } = planVersions(cluster.spec, live, false);
  await perform(cluster, [...before, ...after], journal);
}

async function askVersions(cluster: Cluster): Promise<LiveVersions> {
  cluster.prefetchCredentials();
  return readVersions(cluster, await cluster.pods());
}

/** Returns the members' versions as soon as any member reports one. The only member may be briefly unavailable. */
export async function awaitAnswer(cluster: Cluster): Promise<LiveVersions | undefined> {
  const look = async () => {
    const live = await askVersions(cluster);
    return live.members.length > 0 ? { done: live } : "no member answers";
  };
  return cluster
    .wait("ETCD_NO_ANSWER", "a member to answer", look, { ...POLL, deadlineMs: NO_ANSWER_TIMEOUT_MS })
    .catch((error) => void overdue(error));
}

/** Waits for the members' versions. Without them, no member may restart with a different minor release. */
function awaitVersions(cluster: Cluster, from: string | undefined): Promise<LiveVersions> {
  const look = async () => {
    const live = await askVersions(cluster);
    const [problem] = silenceProblem(cluster.spec, live, from);
    return problem ? problem.rule : { done: live };
  };
  return cluster.wait("ETCD_NO_ANSWER", "a member to report its etcd version", look, POLL);
}

async function perform(cluster: Cluster, steps: VersionStep[], journal: Journal): Promise<void> {
  for (const step of steps) {
    journal.begin(step);
    await carryOut(cluster, step);
    journal.note(step, "UpdateDatabase");
  }
}

/** Throws `FatalError` if the versions of the running members show that a member could not start with the spec's. */
export async function refuseVersion({ cluster, pods }: Observation, plan: Plan): Promise<void> {
  if (!restarts(plan)) return;
  const [problem] = versionProblems(cluster.spec, await readVersions(cluster, pods));
  if (problem) throw new FatalError("ETCD_VERSION_MISMATCH", describeProblem(problem));
}

async function carryOut(cluster: Cluster, step: VersionStep): Promise<void> {
  switch (step.kind) {
    case "version-cancel":
      return awaitStep(cluster, step, (live) => cancel(cluster, live));
    case "version-downgrade":
      return awaitStep(cluster, step, (live) => downgrade(cluster, live, step.to));
    case "version-snapshot":
      return awaitStep(cluster, step, snapshot(cluster));
    case "version-settle":
      return awaitStep(cluster, step, (live) => settle(cluster, live, step.to));
    case "version-ask":
      await awaitAnswer(cluster);
  }
}

/** Why a step is not finished yet; undefined if it is. */
type ReasonOf = (live: LiveVersions) => Promise<string | undefined>;

function awaitStep(cluster: Cluster, step: VersionStep, reasonOf: ReasonOf): Promise<void> {
  const look = async () => {
    const live = await askVersions(cluster);
    if (live.silent.length > 0) return `${live.silent.join(", ")} does not answer`;
    return (await reasonOf(live)) ?? { done: undefined };
  };
  return cluster.wait("ETCD_VERSION_MISMATCH", `this step: ${displayText(step)}`, look, POLL);
}

async function setDowngrade(cluster: Cluster, to: Minor | undefined): Promise<string> {
  const verdict = await readHealth(cluster);
  if (!verdict.isHealthy) return verdict.reasons.join("; ");
  await cluster.askAny(await cluster.pods(), (address) =>
    cluster.ports.etcd.setDowngrade(address, to, CALL_DEADLINE_MS),
  );
  return to === undefined ? "the downgrade was cancelled a moment ago" : "the downgrade was enabled a moment ago";
}

async function cancel(cluster: Cluster, live: LiveVersions): Promise<string | undefined> {
  return downgradeOf(live) === undefined ? undefined : setDowngrade(cluster, undefined);
}

async function downgrade(cluster: Cluster, live: LiveVersions, to: Minor): Promise<string | undefined> {
  if (downgradeOf(live) !== to) return setDowngrade(cluster, to);
  if (clusterRelease(live) !== to) return `the cluster version is still ${clusterRelease(live)}`;
  const behind = live.members.filter(({ storage }) => storage !== undefined && minorOf(storage) !== to);
  return behind.length === 0 ? undefined : `${behind.map(({ name }) => name).join(", ")} has not migrated its data`;
}

/**
 * Makes every member write a snapshot. etcd has no API for this, but members write one when a downgrade is enabled. So
 * this enables the downgrade to 3.5 and then cancels it. No 3.5 member starts in between, so the cluster returns to 3.6
 * within seconds.
 */
function snapshot(cluster: Cluster): ReasonOf {
  let written = false;
  return async (live) => {
    const enabled = downgradeOf(live);
    if (!written && enabled !== "3.5") return setDowngrade(cluster, "3.5");
    // Once the whole cluster has followed the downgrade, every member has written a snapshot. The members' snapshot
    // counters prove nothing, because they reset to 0 when the process restarts.
    written ||= clusterRelease(live) === "3.5";
    if (!written) return "not every member has written a snapshot";
    if (enabled !== undefined) return setDowngrade(cluster, undefined);
    return clusterRelease(live) === "3.6" ? undefined : `the cluster version is still ${clusterRelease(live)}`;
  };
}

async function settle(cluster: Cluster, live: LiveVersions, to: Minor): Promise<string | undefined> {
  const other = live.members.find(({ server }) => minorOf(server) !== to);
  if (other)
    return `${other.name} runs ${other.server}: if that is what the image contains, ${keyName("version")} is wrong`;
  const enabled = downgradeOf(live);
  if (enabled !== undefined && enabled !== to) return setDowngrade(cluster, undefined);
  if (enabled !== undefined) return "the downgrade has not ended yet";
  return clusterRelease(live) === to ? undefined : `the cluster version is still ${clusterRelease(live)}`;
}

/**
 * Waits until the cluster's version is at most one minor release away from the target, as members require. After an
 * upgrade, the cluster follows within seconds. Members that do not answer are ignored: the update may be what fixes them.
 */
async function awaitNeighbour(cluster: Cluster): Promise<void> {
  const target = minorOf(cluster.spec.version);
  const what = `the cluster version to be ${nextMinor(target, -1)} or ${target}`;
  const look = async () => {
    const now = clusterRelease(await askVersions(cluster));
    return now === undefined || Math.abs(minorsBetween(now, target)) <= 1 ? { done: undefined } : `it is ${now}`;
  };
  await cluster.wait("ETCD_VERSION_MISMATCH", what, look, POLL);
}
