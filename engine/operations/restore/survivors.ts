import { type EtcdSpec, memberName } from "../../../config";
import { blamedIn, type Cluster, early, namedOrdinal } from "../../cluster";
import { claimName, hasNoData } from "../../data";
import { type LivePod, type PublicStatus, tolerate } from "../../ports";
import { isPastReturn, type Restore } from "../../requests";
import type { RestoreTarget, Survivor } from "./target";

export async function readSurvivors(site: RestoreTarget, cluster: Cluster, restore: Restore): Promise<Survivor[]> {
  const pods = early(cluster.allPods());
  const read = async (ordinal: number): Promise<Survivor[]> => {
    if (isPastReturn(restore) && ordinal === firstOf(cluster.spec, restore)) return [];
    const claim = claimName(cluster.spec, ordinal);
    if (!(await site.hasVolume(cluster, claim))) return [];
    const pod = (await pods).find((each) => each.ordinal === ordinal);
    const publicStatus = pod && (await cluster.publicStatus(pod).catch(tolerate("no-answer")));
    if (!publicStatus && hasNoData(pod)) return [];
    const isCorrupt =
      pod !== undefined && publicStatus?.alarm !== undefined && (await isBlamed(cluster, pod, publicStatus));
    return [{ name: memberName(cluster.spec, ordinal), claim, publicStatus, isCorrupt }];
  };
  return (await Promise.all(Array.from({ length: restore.members }, (_, ordinal) => read(ordinal)))).flat();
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
