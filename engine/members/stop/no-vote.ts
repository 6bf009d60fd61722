import { memberName } from "../../../config";
import { type Cluster, early, FatalError, isRegisteredAt, ordinalOf } from "../../cluster";
import { type Member, tolerate } from "../../ports";
import { readLedger } from "../../requests";
import type { StopProblem, Target } from "./reasons";

/* The proofs for stops that need no quorum afterwards. */

/** Reading the member list needs a quorum, so it is never a stale list from a member that is cut off. */
export async function proveNoVote(cluster: Cluster, target: Target): Promise<StopProblem> {
  const members = await cluster.members(await cluster.allPods());
  const voter = members.find((member) => !member.isLearner && isStoppedBy(cluster, member, target));
  return voter && `${nameOf(cluster, voter)} has a vote`;
}

function isStoppedBy(cluster: Cluster, member: Member, target: Target): boolean {
  const name = nameOf(cluster, member);
  if ("pod" in target) return name === target.pod.name;
  if ("units" in target) return target.units.includes(name);
  if ("dropped" in target) return name === target.dropped.name && isRegisteredAt(member, target.dropped);
  const [workload, from] = "scaled" in target ? [target.scaled, target.replicas] : [target.deleted.object, 0];
  const dash = name.lastIndexOf("-");
  return name.slice(0, dash) === workload.metadata.name && Number(name.slice(dash + 1)) >= from;
}

/** A member that has not started yet is listed without a name. */
function nameOf({ spec }: Cluster, member: Member): string {
  const ordinal = ordinalOf(spec, member);
  return ordinal === undefined ? member.name : memberName(spec, ordinal);
}

/** Throws instead of waiting, which would not help: the update was planned for a cluster that is not running. */
export async function proveNeverFormed(cluster: Cluster): Promise<undefined> {
  const pods = await cluster.allPods();
  const publicStatus = await Promise.all(pods.map((pod) => cluster.publicStatus(pod).catch(tolerate("no-answer"))));
  const serving = pods.find(({ ready, failure }, index) => ready || failure?.isSidecar || publicStatus[index]?.leads);
  if (serving)
    throw new FatalError(
      "ETCD_CHANGED_EXTERNALLY",
      `${serving.name} has begun to serve, so the members keep running. Run the update again`,
    );
}

/** The next update can only start the members again if the ledger records the restore. Not needed if no pod stops. */
export async function proveRestoring(cluster: Cluster, target: Target): Promise<StopProblem> {
  const reading = cluster.workload();
  const ledger = early(readLedger(cluster, reading));
  const workload = await reading;
  if ("scaled" in target && workload && target.replicas >= workload.replicas) return undefined;
  const { restoring } = await ledger;
  return restoring?.phase ? undefined : "the ledger has no restore that stops the members";
}
