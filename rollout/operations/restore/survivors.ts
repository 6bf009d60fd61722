import { memberName } from "../../../config";
import type { KubeObject } from "../../../manifests";
import { blamedIn, type KubeCluster } from "../../cluster";
import { claimName, hasLostData } from "../../data";
import type { LivePod, Vitals } from "../../ports";
import type { Restore } from "../../requests";

/** A member whose volume may still have data of the cluster. */
export interface Survivor {
  name: string;
  claim: string;
  /** Absent: its process does not answer, and only a trial can tell what it has. */
  vitals?: Vitals | undefined;
  /** Whether the alarm CORRUPT names this member. */
  isCorrupt: boolean;
}

export async function readSurvivors(cluster: KubeCluster, { members, phase }: Restore): Promise<Survivor[]> {
  const pods = await cluster.allPods();
  const survivors: Survivor[] = [];
  for (let ordinal = phase === "emptied" || phase === "written" ? 1 : 0; ordinal < members; ordinal++) {
    const claim = claimName(cluster.spec, ordinal);
    const pod = pods.find((each) => each.ordinal === ordinal);
    if (!hasVolume(await cluster.get("v1", "PersistentVolumeClaim", claim))) continue;
    const vitals = pod && (await cluster.vitals(pod).catch(() => undefined));
    if (!vitals && hasLostData(pod?.trouble ?? "")) continue;
    const isCorrupt = pod !== undefined && vitals?.alarm !== undefined && (await isBlamed(cluster, pod, vitals));
    survivors.push({ name: memberName(cluster.spec, ordinal), claim, vitals, isCorrupt });
  }
  return survivors;
}

/** Who deletes a claim gives its data up. */
function hasVolume(claim: KubeObject | undefined): boolean {
  const { phase = "Bound" } = (claim?.status ?? {}) as { phase?: string };
  return claim !== undefined && claim.metadata.deletionTimestamp === undefined && phase === "Bound";
}

/** Every member reports the alarm, whichever has raised it. */
async function isBlamed(cluster: KubeCluster, pod: LivePod, { id }: Vitals): Promise<boolean> {
  const { errors = [] } = (await cluster.status(pod).catch(() => undefined)) ?? {};
  return blamedIn(errors).includes(id);
}

/** Positive if `a` has newer data than `b`. Users and leases change without a new revision. */
export function compareData(a: Vitals, b: Vitals): number {
  return (a.revision ?? 0) - (b.revision ?? 0) || a.applied - b.applied;
}

/** The volume of a member, and the node on which its pod has it attached. */
export async function sourceOf(
  cluster: KubeCluster,
  { name, claim }: Survivor,
): Promise<{ claim: string; node?: string }> {
  const pod = await cluster.get("v1", "Pod", name);
  return { claim, node: (pod?.spec as { nodeName?: string } | undefined)?.nodeName };
}

/** How to tell a recovery that a member's data does not count. */
export function givingUp({ spec: { namespace } }: KubeCluster, { name, claim }: Survivor): string {
  return `If its data is lost for good, give it up (kubectl -n ${namespace} delete pvc ${claim} --wait=false; kubectl -n ${namespace} delete pod ${name} --force)`;
}
