import { type CodedProblem, codedProblem, memberNames, terms } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { expected, tolerate } from "../ports";
import type { PodObject } from "./pod";
import { type LabelSelector, selects } from "./selectors";

interface Budget extends KubeObject {
  spec?: { selector?: LabelSelector };
  status?: { desiredHealthy?: number; expectedPods?: number; disruptionsAllowed?: number };
  /**
   * The number of pods that it selects. Counted only if somebody else's budget is exhausted although every member has its
   * pod.
   */
  selected?: number;
}

/** Empty if the user may not list them. */
export async function readBudgets({ ports, spec }: KubeCluster): Promise<Budget[]> {
  const { namespace } = spec;
  const budgets: Budget[] =
    (await ports.kube.list("policy/v1", "PodDisruptionBudget", namespace).catch(tolerate("forbidden"))) ?? [];
  if (budgets.every(({ metadata, status }) => metadata.name === spec.name || status?.disruptionsAllowed !== 0))
    return budgets;
  const pods = (await ports.kube.list("v1", "Pod", namespace)).map(({ metadata }) => metadata);
  if (!memberNames(spec).every((member) => pods.some(({ name }) => name === member))) return budgets;
  return budgets.map((budget) => ({
    ...budget,
    selected: pods.filter(({ labels }) => selects(budget.spec?.selector, labels)).length,
  }));
}

/** The disruption budgets that would refuse to evict this pod however healthy the members are. */
export function budgetProblems({ spec }: KubeCluster, all: Budget[], pod: PodObject): CodedProblem[] {
  const { namespace } = spec;
  const budgets = all.filter((budget) => selects(budget.spec?.selector, pod.metadata.labels));
  const names = budgets.map(({ metadata }) => metadata.name);
  const found = (rule: string, fix: string): CodedProblem[] => [
    codedProblem("ETCD_RESTART_BLOCKED", "namespace", namespace, rule, fix),
  ];
  if (budgets.length > 1) {
    const others = names.filter((name) => name !== spec.name).join(" ");
    return found(
      `the PodDisruptionBudgets ${names.join(" and ")} select ${pod.metadata.name}, and Kubernetes evicts no pod that has more than one`,
      `The cluster has a budget of its own, so exclude the members from the other selector, or run \`kubectl -n ${namespace} delete pdb ${others}\``,
    );
  }
  const { desiredHealthy = 0, expectedPods = 0 } = budgets[0]?.status ?? {};
  // `expectedPods` is the size of the whole workload, even if the budget selects only some of its pods.
  const { selected = expectedPods } = budgets[0] ?? {};
  if (names[0] !== spec.name && selected < expectedPods && selected <= desiredHealthy)
    return found(
      `PodDisruptionBudget ${names[0]} needs ${desiredHealthy} healthy pods and selects ${selected}, so Kubernetes does not evict ${pod.metadata.name}`,
      "Correct its selector, or delete it",
    );
  if (expectedPods === 0 || desiredHealthy < expectedPods) return [];
  return found(
    `PodDisruptionBudget ${names[0]} needs all ${expectedPods} pods, so Kubernetes evicts no member`,
    names[0] === spec.name ? `Somebody has edited it: run ${terms().reapply}` : "Let it allow one disruption",
  );
}

/** A policy may also reject evictions. A budget that is only temporarily exhausted does not count. */
export async function refusedEviction({ ports, spec }: KubeCluster, pod: string): Promise<CodedProblem[]> {
  try {
    await ports.kube.tryEviction(spec.namespace, pod);
    return [];
  } catch (error) {
    const { rejection } = expected(error, "forbidden", "invalid", "not-found", "conflict", "other");
    if (!rejection || rejection.rule === "no-dry-run") return [];
    const rule = `Kubernetes would refuse to evict ${pod}: ${rejection.text}`;
    return [codedProblem("ETCD_RESTART_BLOCKED", "namespace", spec.namespace, rule, "Have that rule changed")];
  }
}
