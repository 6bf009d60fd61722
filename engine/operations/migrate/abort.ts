import { type EtcdSpec, memberName } from "../../../config";
import { Cluster, isBeingDeleted, isMigrated, Journal, observe, withLease } from "../../cluster";
import { forgetCluster } from "../../data";
import { stopMember } from "../../members";
import type { KubePorts } from "../../ports";
import { onlyCopy, Withdrawal } from "./withdrawal";

/** Whether the workload exists and the migration is not complete. */
export async function isMigrating(ports: KubePorts, spec: EtcdSpec): Promise<boolean> {
  const workload = spec.migrate && (await ports.kube.workload(spec));
  return workload !== undefined && !(spec.migrate?.removeOld && isMigrated(workload, spec));
}

/** Removes the new members from the old cluster. Throws if that could lose the quorum or the data. */
export async function leaveMigration(ports: KubePorts, spec: EtcdSpec, holder: string): Promise<void> {
  const workload = await ports.kube.workload(spec);
  if (!workload || isBeingDeleted(workload)) return;
  if (isMigrated(workload, spec)) throw onlyCopy(spec);
  await withLease(ports, spec, holder, async (guarded) => {
    const { cluster } = await observe(new Cluster(guarded, spec));
    await new Withdrawal(cluster.withSpec(spec), new Journal(guarded, spec)).run();
  });
}

/** Like `leaveMigration`, but also deletes the workload, which is not in Pulumi's state after an interrupted first update. */
export async function abortMigration(ports: KubePorts, spec: EtcdSpec, holder: string): Promise<void> {
  await leaveMigration(ports, spec, holder);
  const cluster = new Cluster(ports, spec);
  const workload = await cluster.workload();
  if (workload) await stopMember(cluster, { reason: "destroy", deleted: workload });
  // Wait for the pods to go, because Secrets are not deleted while a pod mounts them.
  for (let ordinal = 0; ordinal < (workload?.replicas ?? 0); ordinal++) {
    const pod = memberName(spec, ordinal);
    await cluster.wait("ETCD_DELETION_BLOCKED", `${pod} to stop`, async () =>
      (await cluster.get("v1", "Pod", pod)) ? "its pod is still there" : { done: undefined },
    );
  }
  await forgetCluster(cluster);
}
