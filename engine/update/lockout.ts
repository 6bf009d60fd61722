import type { Planning } from "../action";
import { readVisibleClients } from "../applications";
import { isOnKubernetes } from "../cluster";
import type { Lockout } from "../plan";
import { type ComingTrust, earlierSpecs, findCauses } from "./lockout-causes";
import { type Cause, cannotTell } from "./narrowing/cause";
import type { Handed } from "./narrowing/certificates";

const MAX_NAMES = 8;

/** Call this after planning the first half. It lists pods only if some change could lock clients out. */
export async function findLockouts(
  planning: Planning,
  trust: ComingTrust,
  handed: Handed = {},
): Promise<{ lockouts?: Lockout[] }> {
  const { cluster } = planning;
  const { causes, servedNames } = await findCauses(planning, trust, handed);
  if (causes.length === 0) return {};
  const clients = isOnKubernetes(cluster) ? await readVisibleClients(cluster, earlierSpecs(planning), servedNames) : [];
  const lockouts: Lockout[] = [];
  const isAlone = causes.every(({ onlyIf, isOnlyForPods }) => onlyIf || isOnlyForPods);
  for (const cause of causes) {
    const areHit = await Promise.all(clients.map(cause.hits));
    const hit = clients.filter((_, index) => areHit[index]);
    const workloads = [...new Set(hit.map(({ ref }) => ref))].sort();
    if (workloads.length === 0 && cause.isOnlyForPods) continue;
    const fix = (hit.length > 0 && cause.fixForPods?.(hit)) || cause.fix;
    const warning = cause.onlyIf ? undefined : warningOf({ ...cause, fix }, workloads, isOnKubernetes(cluster));
    lockouts.push({
      kind: cause.kind,
      workloads,
      summary: summaryOf(cause, workloads, isAlone),
      ...(cause.onlyIf && { besideOthers: summaryOf(cause, workloads, false) }),
      ...(warning && { warning }),
    });
  }
  return lockouts.length > 0 ? { lockouts } : {};
}

function summaryOf({ victims, summary, isUncertain, onlyIf }: Cause, workloads: string[], isAlone: boolean): string {
  if (onlyIf) return isAlone ? `no client loses access, unless ${onlyIf}` : `more clients lose access if ${onlyIf}`;
  if (summary) return `${summary}${workloads.length > 0 ? `, which affects ${workloads.join(", ")}` : ""}`;
  return `${victims} ${isUncertain ? "may " : ""}lose access${workloads.length > 0 ? `, including ${workloads.join(", ")}` : ""}`;
}

function warningOf({ change, victims, fix, isUncertain, hits }: Cause, workloads: string[], seesPods: boolean): string {
  if (workloads.length === 0) {
    const inPods =
      hits === cannotTell
        ? "cannot tell which clients these are"
        : "finds none in the namespace, but cannot see every client";
    const sight = seesPods ? inPods : "cannot see clients";
    return `${change}, so ${victims} would lose access. The preview ${sight}. If you have any, ${fix}`;
  }
  const more = workloads.length - MAX_NAMES;
  const names = workloads.slice(0, MAX_NAMES).join(", ") + (more > 0 ? ` and ${more} more` : "");
  return `${names} ${isUncertain ? "may" : "will"} lose access: ${change}, which cuts off ${victims}. The preview cannot see other clients. To prevent this, ${fix}`;
}
