import { type CodedProblem, codedProblem } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { expected, tolerate } from "../ports";
import type { PodObject } from "./pod";
import { type LabelSelector, selects } from "./selectors";

interface Budget extends KubeObject {
  spec?: { selector?: LabelSelector };
  status?: { desiredHealthy?: number; expectedPods?: number };
}

/** Empty if the user may not list them. */
export async function readBudgets({ ports, spec }: KubeCluster): Promise<Budget[]> {
  return (await ports.kube.list("policy/v1", "PodDisruptionBudget", spec.namespace).catch(tolerate("forbidden"))) ?? [];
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
    const others = names.filter((name) => name !== spec.name).join(" and ");
    return found(
      `the PodDisruptionBudgets ${names.join(" and ")} select the members, and Kubernetes evicts no pod that has more than one`,
      `Delete ${others}, or exclude the members from the selector: the cluster has a budget of its own`,
    );
  }
  const { desiredHealthy = 0, expectedPods = 0 } = budgets[0]?.status ?? {};
  if (expectedPods === 0 || desiredHealthy < expectedPods) return [];
  return found(
    `PodDisruptionBudget ${names[0]} needs all ${expectedPods} pods, so Kubernetes evicts no member`,
    names[0] === spec.name ? "Somebody has edited it: run pulumi up --refresh" : "Let it allow one disruption",
  );
}

/** A policy may refuse evictions, too. A budget that is only used up for the moment does not count. */
export async function refusedEviction({ ports, spec }: KubeCluster, pod: string): Promise<CodedProblem[]> {
  try {
    await ports.kube.tryEviction(spec.namespace, pod);
    return [];
  } catch (error) {
    const { objection } = expected(error, "forbidden", "invalid", "not-found", "conflict", "other");
    if (!objection || objection.rule === "no-dry-run") return [];
    const rule = `Kubernetes would refuse to evict ${pod}: ${objection.text}`;
    return [codedProblem("ETCD_RESTART_BLOCKED", "namespace", spec.namespace, rule, "Have that rule changed")];
  }
}
