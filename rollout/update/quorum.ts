import type { KubeObservation } from "../cluster";
import { OPERATIONS } from "./order";

/** Tells at once, because a refusal ends the preview before its warnings are printed. */
export async function warnWithoutQuorum(observation: KubeObservation): Promise<void> {
  const { cluster, workload, pods, members, blamed } = observation;
  const { spec, ports } = cluster;
  const ready = pods.filter((pod) => pod.ready).length;
  if (!workload?.replicas || members || blamed || 2 * ready > spec.replicas) return;
  const state = `the cluster has no quorum, and accepts no writes: ${ready} of ${spec.replicas} members are ready`;
  const causes = await Promise.all(OPERATIONS.map(({ whyNoQuorum }) => whyNoQuorum?.(observation)));
  ports.report.warn?.(`${state}. ${causes.filter(Boolean).join(". ") || "See docs/recovery.md#etcd_no_answer"}`);
}
