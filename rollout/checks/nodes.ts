import type { PodSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { may } from "../data";

interface Taint {
  key?: string;
  value?: string;
  effect?: string;
}

interface Requirement {
  key: string;
  operator: string;
  values?: string[];
}

interface Affinity {
  nodeAffinity?: {
    requiredDuringSchedulingIgnoredDuringExecution?: {
      nodeSelectorTerms?: { matchExpressions?: Requirement[]; matchFields?: Requirement[] }[];
    };
  };
}

export function mayReadNodes(cluster: KubeCluster): Promise<boolean> {
  return may(cluster, ...["get", "list"].map((verb) => ({ group: "", resource: "nodes", verb })));
}

/** Whether the scheduler may put a member on this node, whatever runs there. A node that is down or cordoned has a taint. */
export function takesMembers({ metadata: { name, labels = {} }, spec }: KubeObject, pod: PodSpec = {}): boolean {
  const { taints = [] } = (spec ?? {}) as { taints?: Taint[] };
  const tolerations = (pod.tolerations ?? []) as (Taint & { operator?: string })[];
  const terms = (pod.affinity as Affinity | undefined)?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
    ?.nodeSelectorTerms;
  const fits = terms?.some(
    ({ matchExpressions = [], matchFields = [] }) =>
      matchExpressions.every((each) => meets(labels[each.key], each)) && matchFields.every((each) => meets(name, each)),
  );
  return (
    fits !== false &&
    Object.entries(pod.nodeSelector ?? {}).every(([key, value]) => labels[key] === value) &&
    taints.every((taint) => taint.effect === "PreferNoSchedule" || tolerations.some((each) => tolerates(each, taint)))
  );
}

function meets(value: string | undefined, { operator, values = [] }: Requirement): boolean {
  const isAmong = value !== undefined && values.includes(value);
  const [number, bound] = [Number(value), Number(values[0])];
  const results: Record<string, boolean> = {
    In: isAmong,
    NotIn: !isAmong,
    Exists: value !== undefined,
    DoesNotExist: value === undefined,
    Gt: number > bound,
    Lt: number < bound,
  };
  return results[operator] ?? false;
}

function tolerates({ key, operator, value = "", effect }: Taint & { operator?: string }, taint: Taint): boolean {
  if ((effect && effect !== taint.effect) || (key && key !== taint.key)) return false;
  return operator === "Exists" || value === (taint.value ?? "");
}
