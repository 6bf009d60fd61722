import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { may } from "../data";
import type { RbacPermission } from "../ports";
import { allowsNode, type NodeSelector } from "./selectors";

export interface Taint {
  key?: string;
  value?: string;
  effect?: string;
}

/** The scheduling fields of a pod, or of the config's `pod`. */
interface SchedulingRules {
  nodeSelector?: Record<string, string> | undefined;
  affinity?: { nodeAffinity?: unknown } | undefined;
  tolerations?: object[] | undefined;
}

const CORDON: Taint = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };

export const READ_NODES: RbacPermission[] = ["get", "list"].map((verb) => ({ group: "", resource: "nodes", verb }));

/** The ways in which a read of nodes can fail. */
export const UNREAD = ["unreached", "forbidden", "not-found", "invalid", "other"] as const;

export function mayReadNodes(cluster: KubeCluster): Promise<boolean> {
  return may(cluster, ...READ_NODES);
}

/** Whether the scheduler may put a member on this node, ignoring the pods that run there. */
export function takesMembers(node: KubeObject, pod: SchedulingRules = {}): boolean {
  return isSelected(node, pod) && closedBy(node, pod) === undefined;
}

export function requiredNodes({ affinity }: SchedulingRules): NodeSelector | undefined {
  const rules = affinity?.nodeAffinity as { requiredDuringSchedulingIgnoredDuringExecution?: NodeSelector } | undefined;
  return rules?.requiredDuringSchedulingIgnoredDuringExecution;
}

export function isSelected({ metadata }: KubeObject, { nodeSelector = {}, affinity }: SchedulingRules): boolean {
  return (
    allowsNode(requiredNodes({ affinity }), metadata) &&
    Object.entries(nodeSelector).every(([key, value]) => metadata.labels?.[key] === value)
  );
}

/** The first taint that keeps the pod away, or `cordon`. A node that is down has a taint. */
export function closedBy(node: KubeObject, { tolerations = [] }: SchedulingRules): Taint | "cordon" | undefined {
  const { unschedulable } = (node.spec ?? {}) as { unschedulable?: boolean };
  // A cordon counts before a controller has added its taint.
  const found = [...(unschedulable ? [CORDON] : []), ...taintsOf(node)].find(
    (taint) => taint.effect !== "PreferNoSchedule" && !tolerations.some((each) => tolerates(each, taint)),
  );
  return found?.key === CORDON.key ? "cordon" : found;
}

function tolerates({ key, operator, value = "", effect }: Taint & { operator?: string }, taint: Taint): boolean {
  if ((effect && effect !== taint.effect) || (key && key !== taint.key)) return false;
  return operator === "Exists" || value === (taint.value ?? "");
}

export function taintsOf({ spec }: KubeObject): Taint[] {
  return ((spec ?? {}) as { taints?: Taint[] }).taints ?? [];
}
