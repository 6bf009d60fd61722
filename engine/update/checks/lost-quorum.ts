import type { Part, Planning } from "../../action";
import { type Observation, refuse } from "../../cluster";
import { causeLines, splitAdvice } from "../../members";
import { oldMembersCause } from "../../operations/migrate";
import { scaledDownProblems } from "../../operations/resize";
import { lostDataCause } from "../../operations/restore";
import type { KubePorts } from "../../ports";
import { DESTRUCTIVE, dueSource, reviewRequests } from "../../requests";
import { isFailing } from "../../restarts";
import { REQUEST_RULES } from "../order";

/**
 * Throws `Refusal` if no member answers and somebody has scaled the workload down. Pulumi checks each half right before
 * running it, so this precedes any change even in an update without a preview.
 */
export async function refuseScaledDown(planning: Planning<KubePorts>): Promise<void> {
  const problems = await scaledDownProblems((await planning.live()).observation);
  // A restore scales the workload itself, and needs no member.
  if (problems.length > 0 && !(await restores(planning))) refuse(problems);
}

/** Whether the update replaces the data. Unlike the planner's own review, this adds nothing to the plan. */
export async function restores(planning: Planning): Promise<boolean> {
  const { request, previous } = planning;
  const { observation } = await planning.live();
  const review = await reviewRequests(REQUEST_RULES, observation, { spec: request.spec, previous }, DESTRUCTIVE);
  return dueSource(review) !== undefined || review.ledger.restoring?.phase !== undefined;
}

/** Adds advice about members that run without a leader, unless the plan so far repairs them. */
export async function mentionCutOff(planning: Planning): Promise<Part> {
  const { observation, answers } = await planning.look();
  if (answers || !observation.pods.some(({ running, ready }) => running && !ready)) return {};
  const advice = await splitAdvice(observation.cluster);
  return advice ? { warnings: [advice] } : {};
}

export function lacksQuorum({ cluster, workload, pods, members }: Observation): boolean {
  if (!workload?.replicas || members) return false;
  return 2 * pods.filter(({ ready }) => ready).length <= cluster.spec.replicas;
}

/** Warns immediately, because a refusal ends the preview before its collected warnings are printed. */
export async function warnWithoutQuorum(planning: Planning<KubePorts>): Promise<void> {
  const { observation } = await planning.live();
  const { cluster, pods, blamed, silence } = observation;
  const { spec, ports } = cluster;
  if (blamed) return ports.report.warn?.(`${silence}. See docs/recovery.md#etcd_data_corrupt`);
  if (!lacksQuorum(observation)) return;
  const ready = pods.filter((pod) => pod.ready).length;
  // If no member answers, the observation counts pods instead, and somebody may have scaled the workload down.
  const members = Math.max(spec.replicas, planning.previous?.replicas ?? 0);
  const state = `the cluster has no quorum, and accepts no writes: ${ready} of ${members} members are ready`;
  const causes = await Promise.all([lostDataCause(observation), oldMembersCause(observation)]);
  const failures = [...causeLines(cluster, pods.filter(isFailing)), "See docs/recovery.md#etcd_no_answer"];
  ports.report.warn?.(`${state}. ${causes.filter(Boolean).join(". ") || failures.join(". ")}`);
}

/** With TLS, the preview of the first half has already warned. */
export async function warnInSecondHalf(planning: Planning<KubePorts>): Promise<void> {
  if (!planning.request.spec.tls) await warnWithoutQuorum(planning);
}
