import { type CheckName, type CodedProblem, codedProblem, type EtcdSpec, keyName } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { type ApiRejection, expected } from "../ports";
import { ifAllowed } from "./if-allowed";
import { type Judged, judge } from "./named-checks";
import { type PodFields, type PodTemplate, type RestartProblems, unseenWarning } from "./pod";
import { exceededQuotas, type Quota } from "./quotas";

/** The API server's answer to a dry run: the admitted pod, or why it was rejected. */
export interface Answer {
  pod?: KubeObject;
  refusal?: ApiRejection;
  /** The server's message if it could not decide, as when a webhook is down. */
  failure?: string;
  /** Whether the user lacks permission for the dry run. */
  isForbidden?: true;
}

export async function dryRunPod(cluster: KubeCluster, template: PodTemplate): Promise<Answer> {
  const { name, namespace } = cluster.spec;
  const metadata = { name: `${name}-dry-run`, ...template.metadata, namespace };
  try {
    const pod = { apiVersion: "v1", kind: "Pod", metadata, spec: template.spec };
    const right = { group: "", resource: "pods", verb: "create", namespace };
    const admitted = await ifAllowed(cluster, [right], () => cluster.ports.kube.apply(pod, { dryRun: true }));
    return admitted ? { pod: admitted } : { isForbidden: true };
  } catch (error) {
    const { rejection, kind, message } = expected(error, "forbidden", "invalid", "not-found", "conflict", "other");
    // A conflict means that the pod was admitted, but its name is still taken.
    if (rejection?.rule === "no-dry-run" || kind === "not-found" || kind === "conflict") return {};
    return rejection ? { refusal: rejection } : { failure: message };
  }
}

export function isOverQuota(refusal: ApiRejection | undefined): boolean {
  return refusal?.rule === "compute-quota" || refusal?.rule === "other-quota";
}

/** The inputs that decide whether a member can restart. `quotas`: undefined if the user may not list them. */
interface Asked {
  answer: Answer;
  quotas: Quota[] | undefined;
  present: PodFields;
  next: PodFields;
  /** Whether the program may still create the objects that the pod references. */
  isPreview: boolean;
}

/** The named check that covers this dry run rejection. */
export function checkOf(refusal: ApiRejection | undefined): CheckName {
  if (refusal?.rule === "missing-object") return "objects";
  return isOverQuota(refusal) ? "quota" : "admission";
}

export function admissionProblems(spec: EtcdSpec, asked: Asked): Judged {
  const { answer, quotas = [], present, next } = asked;
  const ofQuotas = judge(spec, "quota", { problems: exceededQuotas(quotas, present, next) });
  if (ofQuotas.problems.length > 0) return ofQuotas;
  const { problems, warnings } = judge(spec, checkOf(answer.refusal), dryRunProblems(spec, asked));
  return { problems, warnings: [...ofQuotas.warnings, ...warnings] };
}

/**
 * Every rejection is a problem, whatever its text, except those that say nothing about the pod that the controller will
 * create.
 */
function dryRunProblems(spec: EtcdSpec, { answer, quotas, present, next, isPreview }: Asked): RestartProblems {
  const { refusal, failure, isForbidden } = answer;
  if (failure) {
    const rule = `Kubernetes cannot admit a member's pod now: ${failure}`;
    const problem = codedProblem(
      "ETCD_POD_REJECTED",
      "namespace",
      spec.namespace,
      rule,
      "Try again when that is fixed",
    );
    return { problems: [{ ...problem, skipIf: "only dry runs fail" }] };
  }
  // In a dry run, the quota counts both the new pod and the pod that it replaces.
  if (isOverQuota(refusal)) return quotas ? {} : { warnings: [unseenWarning("quota", "list resourcequotas")] };
  if (!refusal) return isForbidden ? { warnings: [unseenWarning("admission", "create pods in a dry run")] } : {};
  const namesNew = (["serviceAccountName", "priorityClassName", "runtimeClassName"] as const).some(
    (field) => next[field] !== undefined && next[field] !== present[field],
  );
  if (refusal.rule === "missing-object" && isPreview && namesNew) return {};
  // The members' ServiceAccount may have SCCs that the user lacks. The OpenShift check handles that case.
  return refusal.rule === "openshift-scc" ? {} : { problems: [refusedPodProblem(spec, refusal)] };
}

export function refusedPodProblem({ namespace }: EtcdSpec, { rule, text }: ApiRejection): CodedProblem {
  const fixes: Record<string, string> = {
    "pod-security": `Correct ${keyName("pod")}: the defaults meet the \`restricted\` standard`,
    "missing-object": `Create it again, or correct ${keyName("pod")}`,
  };
  const fix = rule
    ? (fixes[rule] ?? `Set ${keyName("resources")} to fit, or have the rule of the namespace changed`)
    : `Make ${keyName("pod")} comply, or have the policy changed`;
  return codedProblem(
    "ETCD_POD_REJECTED",
    "namespace",
    namespace,
    `Kubernetes would refuse the members' pods: ${text}`,
    fix,
  );
}
