import { type CheckName, type CodedProblem, codedProblem, type EtcdSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { type ApiRejection, expected } from "../ports";
import { ifAllowed } from "./if-allowed";
import { judge } from "./named-checks";
import { type PodFields, type PodTemplate, type RestartProblems, unseenWarning } from "./pod";
import { exceededQuotas, type Quota } from "./quotas";

/** The API server's answer to a dry run: the pod as it would be, or why not. */
export interface Answer {
  pod?: KubeObject;
  refusal?: ApiRejection;
  /** The server's message if it could not decide, as when a webhook is down. */
  failure?: string;
  /** Whether the user may not ask. */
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
    // A conflict means that the pod was admitted, and that its name is still taken.
    if (rejection?.rule === "no-dry-run" || kind === "not-found" || kind === "conflict") return {};
    return rejection ? { refusal: rejection } : { failure: message };
  }
}

export function isOverQuota(refusal: ApiRejection | undefined): boolean {
  return refusal?.rule === "compute-quota" || refusal?.rule === "other-quota";
}

/** What a member's restart depends on. `quotas`: absent if the user may not list them. */
interface Asked {
  answer: Answer;
  quotas: Quota[] | undefined;
  present: PodFields;
  next: PodFields;
  /** Whether the program may still create what the pod names. */
  isPreview: boolean;
}

/** The named check that a refusal of a dry run belongs to. */
export function checkOf(refusal: ApiRejection | undefined): CheckName {
  if (refusal?.rule === "missing-object") return "objects";
  return isOverQuota(refusal) ? "quota" : "admission";
}

export function admissionProblems(spec: EtcdSpec, asked: Asked): Required<RestartProblems> {
  const { answer, quotas = [], present, next } = asked;
  const ofQuotas = judge(spec, "quota", { problems: exceededQuotas(quotas, present, next) });
  if (ofQuotas.problems.length > 0) return ofQuotas;
  const { problems, warnings } = judge(spec, checkOf(answer.refusal), dryRunProblems(spec, asked));
  return { problems, warnings: [...ofQuotas.warnings, ...warnings] };
}

/** Every refusal counts, whatever its words. Those that say nothing about the controller's pod are the exceptions. */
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
  // The dry run counts its pod beside the one that it replaces.
  if (isOverQuota(refusal)) return quotas ? {} : { warnings: [unseenWarning("quota", "list resourcequotas")] };
  if (!refusal) return isForbidden ? { warnings: [unseenWarning("admission", "create pods in a dry run")] } : {};
  const namesNew = (["serviceAccountName", "priorityClassName", "runtimeClassName"] as const).some(
    (field) => next[field] !== undefined && next[field] !== present[field],
  );
  if (refusal.rule === "missing-object" && isPreview && namesNew) return {};
  // The members' ServiceAccount may have constraints that the user lacks; the check of OpenShift knows.
  return refusal.rule === "openshift-scc" ? {} : { problems: [refusedPodProblem(spec, refusal)] };
}

const FIXES: Partial<Record<NonNullable<ApiRejection["rule"]>, string>> = {
  "pod-security": "Correct etcd:pod: the defaults fit the standard `restricted`",
  "missing-object": "Create it again, or correct etcd:pod",
};

export function refusedPodProblem({ namespace }: EtcdSpec, { rule, text }: ApiRejection): CodedProblem {
  const fix = rule
    ? (FIXES[rule] ?? "Set etcd:resources to fit, or have the rule of the namespace changed")
    : "Make etcd:pod comply, or have the policy changed";
  return codedProblem(
    "ETCD_POD_REJECTED",
    "namespace",
    namespace,
    `Kubernetes would refuse the members' pods: ${text}`,
    fix,
  );
}
