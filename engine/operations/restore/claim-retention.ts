import { type CodedProblem, codedProblem } from "../../../config";
import { type KubeCluster, refuse } from "../../cluster";

/** A patch or an admission policy can make Kubernetes delete the volumes of stopped members, before anybody has read them. */
export async function claimRetentionProblems(cluster: KubeCluster): Promise<CodedProblem[]> {
  const { name, namespace } = cluster.spec;
  const workload = await cluster.workload();
  const spec = workload?.object.spec as { persistentVolumeClaimRetentionPolicy?: { whenScaled?: string } } | undefined;
  if (!workload || spec?.persistentVolumeClaimRetentionPolicy?.whenScaled !== "Delete") return [];
  const patch = JSON.stringify({ spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: "Retain" } } });
  const rule = `this update stops all members, but their ${workload.kind} has persistentVolumeClaimRetentionPolicy.whenScaled: Delete, so Kubernetes would delete their volumes`;
  const fix = `Remove the patch or policy that sets it, and run \`kubectl -n ${namespace} patch ${workload.kind.toLowerCase()} ${name} --type=merge -p '${patch}'\``;
  return [codedProblem("ETCD_RESTORE_FAILED", "name", name, rule, fix)];
}

export async function assertClaimsRetained(cluster: KubeCluster): Promise<void> {
  refuse(await cluster.retry("the workload to be read", () => claimRetentionProblems(cluster)));
}
