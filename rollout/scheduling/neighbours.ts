import type { KubeObject } from "../../manifests";
import { closedBy, isSelected } from "./nodes";
import type { PodFields, PodObject } from "./pod";
import { amount, ROUNDING, requestedResources, shownAmount, sum, usage } from "./requests";
import { selects } from "./selectors";

/** The scheduler's rules that depend on other pods. Each returns why it keeps a pod from a node. */

/** Whether the pod has rules about the pods of its namespace. */
export function mindsNeighbours(pod: PodFields): boolean {
  return antiAffinityOf(pod).length + constraintsOf(pod).length > 0;
}

/** `matchLabelKeys` would need the labels that the controller is going to add. */
function antiAffinityOf({ affinity }: PodFields) {
  const terms = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return terms.filter(({ matchLabelKeys, namespaces }) => !matchLabelKeys && !namespaces);
}

function constraintsOf({ topologySpreadConstraints = [] }: PodFields) {
  return topologySpreadConstraints.filter((each) => each.whenUnsatisfiable === "DoNotSchedule" && !each.matchLabelKeys);
}

/** `others`: the other pods of the namespace that have a node. */
export function whyApart(
  pod: PodObject,
  node: KubeObject,
  nodes: KubeObject[],
  others: PodObject[],
): string | undefined {
  const domainOf = (name: string | undefined, key: string, among = nodes): string | undefined =>
    among.find(({ metadata }) => metadata.name === name)?.metadata.labels?.[key];
  for (const { topologyKey, labelSelector } of antiAffinityOf(pod.spec)) {
    const domain = node.metadata.labels?.[topologyKey];
    const rival = others.find(
      ({ metadata, spec }) =>
        selects(labelSelector, metadata.labels) && domainOf(spec.nodeName, topologyKey) === domain,
    );
    if (domain !== undefined && rival) return `is too close to ${rival.metadata.name} for the pod's anti-affinity`;
  }
  for (const { topologyKey, labelSelector, maxSkew, minDomains = 1, ...policies } of constraintsOf(pod.spec)) {
    const domain = node.metadata.labels?.[topologyKey];
    if (domain === undefined) return `lacks the label ${topologyKey} of etcd:pod.topologySpreadConstraints`;
    const eligible = nodes.filter(
      (each) =>
        (policies.nodeAffinityPolicy === "Ignore" || isSelected(each, pod.spec)) &&
        (policies.nodeTaintsPolicy !== "Honor" || closedBy(each, pod.spec) === undefined),
    );
    const counted = others.filter(
      ({ metadata }) => selects(labelSelector, metadata.labels) && !metadata.deletionTimestamp,
    );
    const count = (name: string): number =>
      counted.filter(({ spec }) => domainOf(spec.nodeName, topologyKey, eligible) === name).length;
    const domains = [...new Set(eligible.flatMap(({ metadata }) => metadata.labels?.[topologyKey] ?? []))];
    const fewest = domains.length < minDomains ? 0 : Math.min(...domains.map(count));
    if (count(domain) + Number(selects(labelSelector, pod.metadata.labels)) - fewest > maxSkew)
      return `would put too many members into ${domain} for etcd:pod.topologySpreadConstraints`;
  }
  return undefined;
}

/** `others`: the other pods on the node. The scheduler evicts those of a lower priority. */
export function whyFull({ spec }: PodObject, node: KubeObject, others: PodObject[]): string | undefined {
  const allocatable = (node.status as { allocatable?: Record<string, string> } | undefined)?.allocatable;
  if (!allocatable) return undefined;
  const preempts = spec.preemptionPolicy !== "Never";
  const staying = others.filter((other) => !preempts || (other.spec.priority ?? 0) >= (spec.priority ?? 0));
  for (const key of ["pods", ...requestedResources(spec)]) {
    const needed = usage(spec, key);
    const free = amount(allocatable[key]) - sum(staying.map((other) => usage(other.spec, key)));
    if (needed > 0 && needed > free + ROUNDING)
      return `has room for ${shownAmount(key, Math.max(free, 0))} of ${key}, and the pod requests ${shownAmount(key, needed)}`;
  }
  return undefined;
}
