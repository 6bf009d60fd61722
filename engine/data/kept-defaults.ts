import { backupClaimName, type EtcdSpec } from "../../config";
import { LIVE_LEADER, LIVE_PROCESS, podFlags } from "../../manifests";
import type { KubePorts, LiveWorkload, WorkloadPlace } from "../ports";
import type { Pvc } from "./claim";

/** The size of the volume for snapshots, if it exists. It outlives the stack. */
export async function deployedBackupSize({ kube }: KubePorts, place: WorkloadPlace): Promise<string | undefined> {
  const claim = await kube.get("v1", "PersistentVolumeClaim", place.namespace, backupClaimName(place as EtcdSpec));
  return (claim as Pvc | undefined)?.spec?.resources?.requests?.storage;
}

interface Template {
  spec?: { containers?: { name?: string; args?: string[]; livenessProbe?: { httpGet?: { path?: string } } }[] };
}

/** etcd's flags in the workload's pod template. Undefined on hosts. */
export function templateFlags({ object }: LiveWorkload): Record<string, string> | undefined {
  return podFlags((object.spec as { template?: Template } | undefined)?.template?.spec);
}

/** Whether the liveness probe keeps passing during a defragmentation. */
export function probesProcess(workload: LiveWorkload): boolean {
  return livenessPath(workload) === LIVE_PROCESS;
}

export function probesLeader(workload: LiveWorkload): boolean {
  return livenessPath(workload) === LIVE_LEADER;
}

function livenessPath({ object }: LiveWorkload): string | undefined {
  const { template } = (object.spec ?? {}) as { template?: Template };
  return template?.spec?.containers?.[0]?.livenessProbe?.httpGet?.path;
}
