import type { EtcdSpec } from "../../../config";
import { snapshotScript } from "../../../manifests";
import { FatalError, type HostsCluster, type Observation, untilAnswered } from "../../cluster";
import { expected } from "../../ports";
import type { SnapshotJob } from "./job";

/** Runs the script of the timer on the leader's host, which has the newest data. */
export async function saveOnHost(
  { cluster, pods, leader }: Observation,
  wanted: EtcdSpec,
  { what, consequence, advice }: Pick<SnapshotJob, "what" | "consequence" | "advice">,
  keptAs?: string,
): Promise<void> {
  const { snapshots } = (cluster as HostsCluster).ports;
  const pod = pods.find(({ name }) => name === leader) ?? pods.find(({ ready }) => ready);
  const failure = (why: string): FatalError =>
    new FatalError("ETCD_SNAPSHOT_FAILED", `${what} has failed, so ${consequence}: ${why}. ${advice}`);
  if (!pod) throw failure("no member is ready");
  const script = snapshotScript(wanted, wanted.backup!, pod.ordinal, keptAs);
  await untilAnswered(cluster, snapshots.take(pod.name, script), what).catch((error) => {
    throw failure(expected(error, "no-answer", "other").message);
  });
}
