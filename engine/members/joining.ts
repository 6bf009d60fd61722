import { memberName, peerUrl } from "../../config";
import { PLAIN, peerScheme, stageOf } from "../../manifests";
import { CALL_DEADLINE_MS, type Cluster, early, type KubeCluster } from "../cluster";
import { admitMember, withAdvice } from "../data";
import { expected, type LivePod } from "../ports";
import type { MemberChange } from "./differences";
import type { HealthCheck } from "./health-check";
import { type Members, memberAt } from "./read";
import { checkSameData, forgetComparisons } from "./same-data";
import { tryStop } from "./stop";

/**
 * Adds a new member as a learner. It will start on the workload's current template, even in the middle of a TLS change.
 * Returns the reason to wait, or undefined once the learner is added.
 */
export async function addLearner(
  health: HealthCheck,
  ordinal: number,
  found: Members,
  change: MemberChange = {},
): Promise<string | undefined> {
  const { cluster } = health;
  const { etcd } = cluster.ports;
  const own = others(found, ordinal).filter(({ ready }) => ready);
  const versions =
    own.length > 0 ? early(cluster.askAny(own, (address) => etcd.versions(address, CALL_DEADLINE_MS))) : undefined;
  const problem = await dataProblem(health, change);
  if (problem) return problem;
  health.forget();
  // While a downgrade is enabled, etcd lets no new member join. The update enables it again if it is still needed.
  if ((await versions)?.downgradeTo !== undefined)
    await cluster.askAny(own, (address) => etcd.setDowngrade(address, undefined, CALL_DEADLINE_MS));
  const url = peerUrl(cluster.spec, ordinal, peerScheme(stageOf(found.workload.templateAnnotations) ?? PLAIN));
  await cluster.askAny(own, (address) => etcd.addLearner(address, url, CALL_DEADLINE_MS));
  forgetComparisons(cluster);
  return undefined;
}

/** Allows a new member's process to join the cluster. Returns why it has not joined yet. */
export async function letJoin(cluster: KubeCluster, ordinal: number, found: Members): Promise<string> {
  const isAdmitted = await admitMember(cluster, ordinal, found);
  const pod = found.pods.find((each) => each.ordinal === ordinal);
  // Restart an existing pod: it has failed to join, and Kubernetes would back off for minutes before retrying.
  return (pod && isAdmitted && (await tryStop(cluster, { reason: "learner", pod }))) || notJoined(pod);
}

export function notJoined(pod: LivePod | undefined): string {
  return `its process has not joined the cluster yet${pod?.trouble ? ` (${pod.trouble})` : ""}`;
}

/**
 * Promotes a learner that has caught up. Returns the reason to wait, or undefined once it is a voter. It may have copied
 * the data long after it was added, so the voters are compared again.
 */
export async function promote(
  health: HealthCheck,
  ordinal: number,
  found: Members,
  change: MemberChange = {},
): Promise<string | undefined> {
  const { cluster } = health;
  const lag = early(lagOf(cluster, ordinal, found));
  const problem = (await health.problem()) ?? (await lag) ?? (await dataProblem(health, change));
  if (problem) return problem;
  health.forget();
  const { id } = memberAt(cluster, ordinal, found.members)!;
  await cluster.askAny(others(found, ordinal), (address) => cluster.ports.etcd.promote(address, id, CALL_DEADLINE_MS));
  return undefined;
}

/** A comparison can outlast the verdict of the health check. */
async function dataProblem(health: HealthCheck, change: MemberChange): Promise<string | undefined> {
  const groups = await checkSameData(health, change);
  return typeof groups === "string" ? groups : health.problem();
}

function others({ pods }: Members, ordinal: number): LivePod[] {
  return pods.filter((pod) => pod.ordinal !== ordinal);
}

/**
 * How far a learner is behind the leader; undefined if it has caught up and serves its client port. That can take another
 * 7 s, and `/readyz` does not wait for it, so the Service would send clients to a port that lets them wait.
 */
async function lagOf(
  cluster: Cluster,
  ordinal: number,
  { pods, leader: name }: Pick<Members, "pods" | "leader">,
): Promise<string | undefined> {
  const learner = pods.find((pod) => pod.ordinal === ordinal);
  const leader = [...pods, ...(await cluster.oldPods())].find((pod) => pod.name === name);
  if (!learner || !leader)
    return `${learner ? "the leader" : memberName(cluster.spec, ordinal)} has no ${cluster.platform.words.pod}`;
  // A learner issues no auth tokens and tells no status without one, so etcd's own check at promotion judges its lag.
  if (cluster.signsIn) {
    const address = await cluster.address(learner);
    const isSilent =
      learner.exit ??
      (await cluster.ports.etcd.probe(address, CALL_DEADLINE_MS, { protocol: "grpc" })) === "unreachable";
    return isSilent ? withAdvice(cluster, learner, "it does not serve clients yet") : undefined;
  }
  const { raftIndex } = await cluster.status(leader);
  // Query the learner directly: its pod is not Ready until it is promoted.
  const answer = await cluster.status(learner).catch((error: unknown) => expected(error, "no-answer").message);
  if (typeof answer === "string") return withAdvice(cluster, learner, answer);
  const { appliedIndex } = answer;
  return appliedIndex < raftIndex ? `it has applied ${appliedIndex} of the leader's ${raftIndex} entries` : undefined;
}
