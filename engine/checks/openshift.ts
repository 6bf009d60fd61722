import { type CodedProblem, codedProblem, keyName } from "../../config";
import { DEFAULT_USER, type KubeObject, podSecurity } from "../../manifests";
import type { KubeCluster } from "../cluster";
import type { ApiRejection } from "../ports";

/** OpenShift assigns these from the namespace's range, unless a pod may use an SCC other than `restricted-v2`. */
const IDS = ["runAsUser", "fsGroup"] as const;

/**
 * An annotation on an admitted pod that says whether its ServiceAccount may use the SCC, or only the user who submitted
 * it.
 */
const ADMITTED_FOR = "security.openshift.io/validated-scc-subject-type";

export function openShiftAdvice(): string {
  return `Set runAsUser, runAsGroup and fsGroup to null in ${keyName("pod.securityContext")}, or first let the pods' ServiceAccount use the SCC nonroot-v2: see docs/namespaces.md (OpenShift)`;
}

/** `refusal`: why a dry run of a member's pod was rejected. */
export async function openShiftProblems(
  cluster: KubeCluster,
  refusal: ApiRejection | undefined,
): Promise<CodedProblem[]> {
  if (refusal?.rule !== "openshift-scc" || (await runsWithSameIds(cluster))) return [];
  const rule = `OpenShift would refuse the members' pods: ${refusal.text}`;
  return [
    codedProblem(
      "ETCD_POD_REJECTED",
      "pod.securityContext",
      cluster.spec.pod?.securityContext,
      rule,
      openShiftAdvice(),
    ),
  ];
}

/**
 * An administrator's dry run passes because of the administrator's own SCCs, so it proves nothing. `admitted`: the dry
 * run's pod.
 */
export async function openShiftWarnings(cluster: KubeCluster, admitted: KubeObject | undefined): Promise<string[]> {
  const security = podSecurity(cluster.spec.pod);
  if (!IDS.some((id) => security[id] === DEFAULT_USER)) return [];
  if (admitted?.metadata.annotations?.[ADMITTED_FOR] === "serviceaccount") return [];
  if (await runsWithSameIds(cluster)) return [];
  if (!(await cluster.ports.kube.serves("security.openshift.io/v1", "SecurityContextConstraints"))) return [];
  return [
    `this is OpenShift, which by default refuses pods with the user or group ${DEFAULT_USER}, so no member would start. ${openShiftAdvice()}`,
  ];
}

/** Whether the workload's controller has already had pods with these IDs admitted. */
async function runsWithSameIds(cluster: KubeCluster): Promise<boolean> {
  const [workload, pods] = await Promise.all([cluster.workload(), cluster.allPods()]);
  if (!workload || !pods.some(({ revision }) => revision === workload.updateRevision)) return false;
  const { template } = workload.object.spec as { template: { spec: { securityContext?: Record<string, unknown> } } };
  return IDS.every((id) => template.spec.securityContext?.[id] === podSecurity(cluster.spec.pod)[id]);
}
