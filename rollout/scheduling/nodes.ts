import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { may } from "../data";
import type { Right } from "../ports";
import { allowsNode, type NodeSelector } from "./selectors";

interface Taint {
  key?: string;
  value?: string;
  effect?: string;
}

/** Of a pod, or of the config's `pod`. */
interface Wishes {
  nodeSelector?: Record<string, string> | undefined;
  affinity?: { nodeAffinity?: unknown } | undefined;
  tolerations?: object[] | undefined;
}

const CORDON: Taint = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };

export const READ_NODES: Right[] = ["get", "list"].map((verb) => ({ group: "", resource: "nodes", verb }));

export function mayReadNodes(cluster: KubeCluster): Promise<boolean> {
  return may(cluster, ...READ_NODES);
}

/** Whether the scheduler may put a member on this node, whatever runs there. */
export function takesMembers(node: KubeObject, pod: Wishes = {}): boolean {
  return isSelected(node, pod) && closedBy(node, pod) === undefined;
}

export function isSelected({ metadata }: KubeObject, { nodeSelector = {}, affinity }: Wishes): boolean {
  const rules = affinity?.nodeAffinity as { requiredDuringSchedulingIgnoredDuringExecution?: NodeSelector } | undefined;
  return (
    allowsNode(rules?.requiredDuringSchedulingIgnoredDuringExecution, metadata) &&
    Object.entries(nodeSelector).every(([key, value]) => metadata.labels?.[key] === value)
  );
}

/** The first taint that keeps the pod away, or `cordon`. A node that is down has a taint. */
export function closedBy({ spec }: KubeObject, { tolerations = [] }: Wishes): Taint | "cordon" | undefined {
  const { taints = [], unschedulable } = (spec ?? {}) as { taints?: Taint[]; unschedulable?: boolean };
  // A cordon counts before a controller has added its taint.
  const found = [...(unschedulable ? [CORDON] : []), ...taints].find(
    (taint) => taint.effect !== "PreferNoSchedule" && !tolerations.some((each) => tolerates(each, taint)),
  );
  return found?.key === CORDON.key ? "cordon" : found;
}

function tolerates({ key, operator, value = "", effect }: Taint & { operator?: string }, taint: Taint): boolean {
  if ((effect && effect !== taint.effect) || (key && key !== taint.key)) return false;
  return operator === "Exists" || value === (taint.value ?? "");
}

/** Whether Karpenter or the Cluster Autoscaler has left its marks on the node. The latter often leaves none. */
export function isAutoscaled({ metadata: { labels, annotations }, spec }: KubeObject): boolean {
  const taints = ((spec ?? {}) as { taints?: Taint[] }).taints ?? [];
  const keys = [...Object.keys({ ...labels, ...annotations }), ...taints.map(({ key = "" }) => key)];
  return keys.some((key) => /^karpenter\.sh\/|^cluster-autoscaler\.kubernetes\.io\/|ClusterAutoscaler$/.test(key));
}
