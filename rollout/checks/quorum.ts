import { isMigrated, type KubeObservation, oldWorkload } from "../cluster";

/** Tells at once, because a refusal ends the preview before its warnings are printed. */
export async function warnWithoutQuorum(observation: KubeObservation): Promise<void> {
  const { cluster, workload, pods, members, blamed } = observation;
  const { spec, ports } = cluster;
  const ready = pods.filter((pod) => pod.ready).length;
  if (!workload?.replicas || members || blamed || 2 * ready > spec.replicas) return;
  const state = `the cluster has no quorum, and accepts no writes: ${ready} of ${spec.replicas} members are ready`;
  const cause = isMigrated(workload, spec) ? undefined : await oldMembersCause(observation);
  ports.report.warn?.(`${state}. ${cause ?? "See docs/recovery.md"}`);
}

async function oldMembersCause({ cluster }: KubeObservation): Promise<string | undefined> {
  const { spec, ports } = cluster;
  const old = await oldWorkload(ports.kube, spec);
  if (old?.replicas && (await cluster.oldPods()).length >= old.replicas) return undefined;
  return `The members of StatefulSet ${spec.migrate!.statefulSet} still vote, but ${old ? "pods of it are missing" : "it is deleted"}: bring them back on their volumes (helm rollback, or kubectl scale)`;
}
