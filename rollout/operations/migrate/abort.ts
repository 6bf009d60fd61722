import { type EtcdSpec, memberName } from "../../../config";
import { Cluster, isBeingDeleted, isMigrated, Journal, observe, withLease } from "../../cluster";
import { forgetCluster } from "../../data";
import { stopMember } from "../../members";
import type { KubePorts } from "../../ports";
import { onlyCopy, Withdrawal } from "./withdrawal";

/** Whether there is a workload, and it has not taken the data over for good. */
export async function isMigrating(ports: KubePorts, spec: EtcdSpec): Promise<boolean> {
  const workload = spec.migrate && (await ports.kube.workload(spec));
  return workload !== undefined && !(spec.migrate?.removeOld && isMigrated(workload, spec));
}

/** Takes the new members out of the old cluster. Throws if that could cost its quorum or the data. */
export async function leaveMigration(ports: KubePorts, spec: EtcdSpec, holder: string): Promise<void> {
  const workload = await ports.kube.workload(spec);
  if (!workload || isBeingDeleted(workload)) return;
  if (isMigrated(workload, spec)) throw onlyCopy(spec);
  await withLease(ports, spec, holder, async (guarded) => {
    const { cluster } = await observe(new Cluster(guarded, spec));
    await new Withdrawal(cluster.withSpec(spec), new Journal(guarded, spec)).run();
  });
}

/** As `leaveMigration`, and deletes the workload, which Pulumi does not know after an interrupted first update. */
export async function abortMigration(ports: KubePorts, spec: EtcdSpec, holder: string): Promise<void> {
  await leaveMigration(ports, spec, holder);
  const cluster = new Cluster(ports, spec);
  const workload = await cluster.workload();
  if (workload) await stopMember(cluster, { reason: "destroy", deleted: workload });
  // Secrets stay as long as a pod mounts them.
  for (let ordinal = 0; ordinal < (workload?.replicas ?? 0); ordinal++) {
    const pod = memberName(spec, ordinal);
    await cluster.wait("ETCD_DELETION_BLOCKED", `${pod} to stop`, async () =>
      (await cluster.get("v1", "Pod", pod)) ? "its pod is still there" : { done: undefined },
    );
  }
  await forgetCluster(cluster);
}
