import { describeProblem } from "../../config";
import { type Cluster, FatalError } from "../cluster";
import type { LivePod, Ports } from "../ports";
import { type Compared, comparedOf, nameOf } from "./compared";
import { allows, differenceProblem, type MemberChange } from "./differences";
import type { Handover } from "./hasher";
import { compareHashes, type Groups } from "./hashes";
import type { HealthCheck } from "./health-check";

/** A step is attempted several times a second, and every comparison delays clients. */
const HOLDS_MS = 30_000;

/** After a comparison without a result, members get this many times its duration to serve their clients. */
const REST = 4;

interface Comparison {
  result: Groups | string;
  until: number;
  /** How long the update had waited for the user's pipeline. Any further wait outdates the result. */
  paused: number | undefined;
}

/** The comparisons of each running update, by the pods that took part. */
const comparisons = new WeakMap<Ports, Map<string, Comparison>>();

/** Like `compareHashes`, but reuses a result of the last seconds. */
export async function compareRecently(
  cluster: Cluster,
  pods: Compared[],
  handover?: Handover,
): Promise<Groups | string> {
  const { clock } = cluster.ports;
  const known = comparisons.get(cluster.ports) ?? new Map<string, Comparison>();
  comparisons.set(cluster.ports, known);
  const key = String(pods.map(({ name, uid }) => `${name} ${uid}`).sort());
  const [last, start, paused] = [known.get(key), clock.monotonic(), clock.paused?.()];
  if (last && start < last.until && last.paused === paused) return last.result;
  const result = await compareHashes(cluster, pods, handover);
  const end = clock.monotonic();
  known.set(key, { result, paused, until: end + (typeof result === "string" ? REST * (end - start) : HOLDS_MS) });
  return result;
}

/** Call this when a member gets new data. On hosts, its pod keeps its uid. */
export function forgetComparisons({ ports }: Cluster): void {
  comparisons.delete(ports);
}

/** A change, and the voters that the health check does not query, such as its own member. */
export interface CheckedChange extends MemberChange {
  unqueried?: { name: string; pod: LivePod | undefined }[];
}

/**
 * Compares the voters before a change that copies their data or gives up one's own. Returns the reason to wait, or the
 * result if it allows the change. Throws if it does not.
 */
export async function checkSameData(health: HealthCheck, change: CheckedChange): Promise<Groups | string> {
  const { cluster } = health;
  const verdict = await health.ask();
  if (typeof verdict === "string") return verdict;
  const voters = new Map(comparedOf(verdict.voters).map((pod) => [pod.name, pod]));
  for (const { name, pod } of change.unqueried ?? []) {
    const isVoter = verdict.members.some((member) => member.name === name && !member.isLearner);
    if (isVoter && pod?.ready && !voters.has(name)) voters.set(name, { ...pod, member: name });
  }
  const groups = await compareFor(cluster, [...voters.values()], change, health);
  if (typeof groups === "string" || allows(groups, change)) return groups;
  throw new FatalError("ETCD_DATA_CORRUPT", describeProblem(await differenceProblem(cluster, groups, change)));
}

/**
 * If two or more stay and agree, they are a majority, whatever the change's own member has. It may be too damaged to
 * answer, so it is asked only if its data could decide.
 */
export async function compareFor(
  cluster: Cluster,
  voters: Compared[],
  change: MemberChange,
  handover: Handover,
): Promise<Groups | string> {
  const staying = voters.filter((pod) => nameOf(pod) !== change.member);
  const groups = await compareRecently(cluster, staying, handover);
  const isDecided = typeof groups === "string" || (groups.length === 1 && staying.length > 1);
  if (isDecided || staying.length === voters.length) return groups;
  const all = await compareRecently(cluster, voters, handover);
  return typeof all === "string" && staying.length > 1 ? groups : all;
}
