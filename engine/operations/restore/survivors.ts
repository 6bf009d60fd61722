import { type EtcdSpec, memberName } from "../../../config";
import { blamedIn, type Cluster, namedOrdinal } from "../../cluster";
import { claimName, hasNoData } from "../../data";
import { type LivePod, type PublicStatus, tolerate } from "../../ports";
import { isPastReturn, type Restore } from "../../requests";
import type { RestoreTarget, Survivor } from "./target";

export async function readSurvivors(site: RestoreTarget, cluster: Cluster, restore: Restore): Promise<Survivor[]> {
  const pods = await cluster.allPods();
  const survivors: Survivor[] = [];
  for (let ordinal = 0; ordinal < restore.members; ordinal++) {
    if (isPastReturn(restore) && ordinal === firstOf(cluster.spec, restore)) continue;
    const claim = claimName(cluster.spec, ordinal);
    const pod = pods.find((each) => each.ordinal === ordinal);
    if (!(await site.hasVolume(cluster, claim))) continue;
    const publicStatus = pod && (await cluster.publicStatus(pod).catch(tolerate("no-answer")));
    if (!publicStatus && hasNoData(pod)) continue;
    const isCorrupt =
      pod !== undefined && publicStatus?.alarm !== undefined && (await isBlamed(cluster, pod, publicStatus));
    survivors.push({ name: memberName(cluster.spec, ordinal), claim, publicStatus, isCorrupt });
  }
  return survivors;
}

/** The ordinal of the member whose volume the restore has discarded. */
export function firstOf(spec: EtcdSpec, { first }: Restore): number {
  return first === undefined ? 0 : (namedOrdinal(spec, { token: first }) ?? 0);
}

/** Every member reports the alarm, so check which member it names. */
async function isBlamed(cluster: Cluster, pod: LivePod, { id }: PublicStatus): Promise<boolean> {
  const { alarms = [] } = (await cluster.status(pod).catch(tolerate("no-answer"))) ?? {};
  return blamedIn(alarms).includes(id);
}

/** Positive if `a` has newer data than `b`. Users and leases change without a new revision. */
export function compareData(a: PublicStatus, b: PublicStatus): number {
  return (a.revision ?? 0) - (b.revision ?? 0) || a.applied - b.applied;
}
