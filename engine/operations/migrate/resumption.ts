import type { EtcdSpec } from "../../../config";
import { Cluster, type KubeCluster, ordinalOf } from "../../cluster";
import { PEER_SCHEME, readClaims } from "../../data";
import type { PlanStep } from "../../plan";
import { type Member, tolerate } from "../../ports";

/** Recognizes a migration whose workload was deleted while its members were in the cluster. */

export const RESUME_STEP: PlanStep = { during: "migrate", kind: "resume" };

/** A PVC is annotated from before its member's promotion until the member has left. */
export async function hasVoted(cluster: KubeCluster): Promise<boolean> {
  const claims = await readClaims(cluster, cluster.spec.replicas);
  return claims.some(({ claim }) => claim.metadata.annotations?.[PEER_SCHEME] !== undefined);
}

/** Like `ordinalOf`, but also matches a learner that was registered before `clusterDomain` was corrected. */
export function ordinalInAnyDomain(spec: EtcdSpec, member: Member): number | undefined {
  const [, clusterDomain = spec.clusterDomain] = /\.svc\.([^:]+):\d+$/.exec(member.peerUrls[0] ?? "") ?? [];
  return ordinalOf(spec, member) ?? ordinalOf({ ...spec, clusterDomain }, member);
}

/**
 * Whether the new members must start together. The old members may lack a quorum without them, and then cannot be
 * queried.
 */
export async function mustResume(cluster: KubeCluster): Promise<boolean> {
  const { spec } = cluster;
  if (!spec.migrate || (await cluster.workload()) || !(await hasVoted(cluster))) return false;
  const members = await cluster.members([]).catch(tolerate("no-answer"));
  return members?.some((member) => ordinalOf(spec, member) !== undefined) ?? true;
}

/**
 * The previous spec, with `migrate` added if its members were started without that key but share a cluster with the old
 * members.
 */
export async function withLiveMigration(
  { ports, spec }: KubeCluster,
  previous?: EtcdSpec,
): Promise<EtcdSpec | undefined> {
  if (!spec.migrate || !previous || previous.migrate) return previous;
  const cluster = new Cluster(ports, { ...previous, migrate: spec.migrate });
  const members = (await cluster.members(await cluster.allPods()).catch(tolerate("no-answer"))) ?? [];
  const hasOld = (await cluster.oldPods()).some((pod) => members.some(({ name }) => name === pod.name));
  return hasOld && members.some((member) => ordinalOf(previous, member) !== undefined) ? cluster.spec : previous;
}
