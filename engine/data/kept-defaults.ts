import { backupClaimName, type EtcdSpec, type Liveness } from "../../config";
import { LIVE_LEADER, LIVE_PROCESS } from "../../manifests";
import type { KubePorts, LiveWorkload, WorkloadPlace } from "../ports";
import type { Pvc } from "./claim";

/** The size of the volume for snapshots, if it exists. It outlives the stack. */
export async function deployedBackupSize({ kube }: KubePorts, place: WorkloadPlace): Promise<string | undefined> {
  const claim = await kube.get("v1", "PersistentVolumeClaim", place.namespace, backupClaimName(place as EtcdSpec));
  return (claim as Pvc | undefined)?.spec?.resources?.requests?.storage;
}

interface Template {
  spec?: { containers?: { livenessProbe?: { httpGet?: { path?: string } } }[] };
}

/**
 * The default of `pod.liveness` for these members. It is never `leader`, because removing the key must turn that probe
 * off.
 */
export function livenessOf(workload: LiveWorkload): Exclude<Liveness, "leader"> {
  return livenessPath(workload) === LIVE_PROCESS || probesLeader(workload) ? "process" : "read";
}

export function probesLeader(workload: LiveWorkload): boolean {
  return livenessPath(workload) === LIVE_LEADER;
}

function livenessPath({ object }: LiveWorkload): string | undefined {
  const { template } = (object.spec ?? {}) as { template?: Template };
  return template?.spec?.containers?.[0]?.livenessProbe?.httpGet?.path;
}
