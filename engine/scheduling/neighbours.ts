import { keyName } from "../../config";
import type { KubeObject } from "../../manifests";
import { closedBy, isSelected } from "./nodes";
import type { PodFields, PodObject } from "./pod";
import { amount, ROUNDING, requestedResources, shownAmount, sum, usage } from "./requests";
import { selects } from "./selectors";

/** The scheduler's rules that depend on other pods. Each returns why it keeps a pod off a node. */

/** Whether the pod has required anti-affinity or spread rules about pods in its namespace. */
export function hasPodAffinity(pod: PodFields): boolean {
  return topologyKeysOf(pod).length > 0;
}

export function topologyKeysOf(pod: PodFields): string[] {
  return [...antiAffinityOf(pod), ...constraintsOf(pod)].map(({ topologyKey }) => topologyKey);
}

/** Ignores terms with `matchLabelKeys`, which would need the labels that the controller has yet to add. */
function antiAffinityOf({ affinity }: PodFields) {
  const terms = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return terms.filter(({ matchLabelKeys, namespaces }) => !matchLabelKeys && !namespaces);
}

function constraintsOf({ topologySpreadConstraints = [] }: PodFields) {
  return topologySpreadConstraints.filter((each) => each.whenUnsatisfiable === "DoNotSchedule" && !each.matchLabelKeys);
}

export type NodeRule = (node: KubeObject) => string | undefined;

/** Counts the pods once for all nodes. `others`: the other scheduled pods in the namespace. */
export function apartRule(pod: PodObject, nodes: KubeObject[], others: PodObject[]): NodeRule {
  const domainsOf = (among: KubeObject[], key: string): Map<string | undefined, string | undefined> =>
    new Map(among.map(({ metadata }) => [metadata.name, metadata.labels?.[key]]));
  const distances = antiAffinityOf(pod.spec).map(({ topologyKey, labelSelector }): NodeRule => {
    const domains = domainsOf(nodes, topologyKey);
    const rivals = others.filter(({ metadata }) => selects(labelSelector, metadata.labels));
    return ({ metadata }) => {
      const domain = metadata.labels?.[topologyKey];
      const rival = domain === undefined ? undefined : rivals.find(({ spec }) => domains.get(spec.nodeName) === domain);
      return rival && `is too close to ${rival.metadata.name} for the pod's anti-affinity`;
    };
  });
  const spreads = constraintsOf(pod.spec).map((constraint): NodeRule => {
    const { topologyKey, labelSelector, maxSkew, minDomains = 1, nodeAffinityPolicy, nodeTaintsPolicy } = constraint;
    const eligible = nodes.filter(
      (each) =>
        (nodeAffinityPolicy === "Ignore" || isSelected(each, pod.spec)) &&
        (nodeTaintsPolicy !== "Honor" || closedBy(each, pod.spec) === undefined),
    );
    const domains = domainsOf(eligible, topologyKey);
    const taken = others
      .filter(({ metadata }) => selects(labelSelector, metadata.labels) && !metadata.deletionTimestamp)
      .map(({ spec }) => domains.get(spec.nodeName));
    const count = (domain: string): number => taken.filter((each) => each === domain).length;
    const all = [...new Set(domains.values())].filter((each) => each !== undefined);
    const fewest = all.length < minDomains ? 0 : Math.min(...all.map(count));
    return ({ metadata }) => {
      const domain = metadata.labels?.[topologyKey];
      if (domain === undefined) return `lacks the label ${topologyKey} of ${keyName("pod.topologySpreadConstraints")}`;
      const skew = count(domain) + Number(selects(labelSelector, pod.metadata.labels)) - fewest;
      return skew > maxSkew
        ? `would put too many members into ${domain} for ${keyName("pod.topologySpreadConstraints")}`
        : undefined;
    };
  });
  return (node) => [...distances, ...spreads].map((rule) => rule(node)).find(Boolean);
}

/** `others`: the other pods on the node. The scheduler preempts those with a lower priority. */
export function whyFull({ spec }: PodObject, node: KubeObject, others: PodObject[]): string | undefined {
  const allocatable = (node.status as { allocatable?: Record<string, string> } | undefined)?.allocatable;
  if (!allocatable) return undefined;
  const preempts = spec.preemptionPolicy !== "Never";
  const staying = others.filter((other) => !preempts || (other.spec.priority ?? 0) >= (spec.priority ?? 0));
  for (const key of ["pods", ...requestedResources(spec)]) {
    const needed = usage(spec, key);
    const free = amount(allocatable[key]) - sum(staying.map((other) => usage(other.spec, key)));
    if (needed > 0 && needed > free + ROUNDING)
      return `has ${shownAmount(key, Math.max(free, 0))} of ${key} available, and the pod requests ${shownAmount(key, needed)}`;
  }
  return undefined;
}
