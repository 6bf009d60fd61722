import type { Planning } from "../action";
import { readVisibleClients } from "../applications";
import { isOnKubernetes } from "../cluster";
import { type Cause, type ComingTrust, findCauses, formerSpec } from "./lockout-causes";

/** One way in which an update takes access from clients. */
export interface Lockout {
  kind: Cause["kind"];
  /** Those of the namespace that lose access, or may. */
  workloads: string[];
  /** Who is affected, in one line. */
  summary: string;
  /** Absent if nothing suggests that it will happen. */
  warning?: string;
}

const MAX_NAMES = 8;

/** Call it after the first half of a rehearsal. Pods are listed only if there is a cause. */
export async function findLockouts(planning: Planning, trust: ComingTrust): Promise<{ lockouts?: Lockout[] }> {
  const { cluster } = planning;
  const causes = await findCauses(planning, trust);
  if (causes.length === 0) return {};
  const clients = isOnKubernetes(cluster) ? await readVisibleClients(cluster, formerSpec(planning)) : [];
  const lockouts: Lockout[] = [];
  for (const cause of causes) {
    const areHit = await Promise.all(clients.map(cause.hits));
    const workloads = [...new Set(clients.filter((_, index) => areHit[index]).map(({ ref }) => ref))].sort();
    if (workloads.length === 0 && cause.isOnlyForPods) continue;
    const warning = cause.onlyIf ? undefined : warningOf(cause, workloads, isOnKubernetes(cluster));
    lockouts.push({ kind: cause.kind, workloads, summary: summaryOf(cause, workloads), ...(warning && { warning }) });
  }
  return lockouts.length > 0 ? { lockouts } : {};
}

function summaryOf({ victims, isUncertain, onlyIf }: Cause, workloads: string[]): string {
  if (onlyIf) return `no client loses access, unless ${onlyIf}`;
  return `${victims} ${isUncertain ? "may " : ""}lose access${workloads.length > 0 ? `, including ${workloads.join(", ")}` : ""}`;
}

function warningOf(
  { change, victims, fix, fixForPods, isUncertain }: Cause,
  workloads: string[],
  seesPods: boolean,
): string {
  if (workloads.length === 0) {
    const sight = seesPods ? "finds none in the namespace, but cannot see every client" : "cannot see clients";
    return `${change}, so ${victims} would lose access. The preview ${sight}. If you have any, ${fix}`;
  }
  const more = workloads.length - MAX_NAMES;
  const names = workloads.slice(0, MAX_NAMES).join(", ") + (more > 0 ? ` and ${more} more` : "");
  return `${names} ${isUncertain ? "may" : "will"} lose access: ${change}, which cuts off ${victims}. The preview cannot see other clients. To prevent this, ${fixForPods ?? fix}`;
}
