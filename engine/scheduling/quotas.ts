import { type CodedProblem, codedProblem, keyName } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { ifAllowed } from "./if-allowed";
import type { PodFields } from "./pod";
import { type Amounts, amount, ROUNDING, shownAmount, usage } from "./requests";
import { meets, type Requirement } from "./selectors";

type Scope = Omit<Requirement, "key"> & { scopeName: string };

export interface Quota extends KubeObject {
  spec?: { scopes?: string[]; scopeSelector?: { matchExpressions?: Scope[] } };
  status?: { hard?: Amounts; used?: Amounts };
}

/** Undefined if the user may not list them. */
export function readQuotas(cluster: KubeCluster): Promise<Quota[] | undefined> {
  const { namespace } = cluster.spec;
  const right = { group: "", resource: "resourcequotas", verb: "list", namespace };
  return ifAllowed(cluster, [right], () => cluster.ports.kube.list("v1", "ResourceQuota", namespace));
}

/**
 * The quotas that reject the `next` pod even after the `present` one is gone. Running pods may exceed a quota; new ones
 * may not.
 */
export function exceededQuotas(quotas: Quota[], current: PodFields, next: PodFields): CodedProblem[] {
  return quotas
    .filter((quota) => covers(quota, next))
    .flatMap((quota) => {
      const { hard = {}, used = {} } = quota.status ?? {};
      return Object.entries(hard).flatMap(([key, limit]) => {
        const needed = usage(next, key);
        const others = amount(used[key]) - (covers(quota, current) ? usage(current, key) : 0);
        if (needed === 0 || others + needed <= amount(limit) + ROUNDING) return [];
        const [need, use, sum] = [needed, others, needed + others].map((value) => shownAmount(key, value));
        const { name, namespace } = quota.metadata;
        const rule = `a restarted member would get no pod: it needs ${need} of ${key}, the other members and pods use ${use}, and ResourceQuota ${name} allows ${limit}`;
        const canShrink = !key.endsWith("pods") && others + ROUNDING < amount(limit);
        const fix = `Have the quota raised to at least ${sum}, or stop pods that are not members${canShrink ? `, or lower ${keyName("resources")}` : ""}`;
        return codedProblem("ETCD_POD_REJECTED", "namespace", namespace, rule, fix);
      });
    });
}

function covers({ spec: { scopes = [], scopeSelector } = {} }: Quota, pod: PodFields): boolean {
  const isBestEffort = ["cpu", "memory"].every((key) => usage(pod, key) === 0);
  const facts: Record<string, boolean> = {
    NotTerminating: true,
    BestEffort: isBestEffort,
    NotBestEffort: !isBestEffort,
  };
  const all = [
    ...scopes.map((scopeName) => ({ scopeName, operator: "Exists" })),
    ...(scopeSelector?.matchExpressions ?? []),
  ];
  return all.every((scope) =>
    scope.scopeName === "PriorityClass" ? meets(pod.priorityClassName || undefined, scope) : facts[scope.scopeName],
  );
}
