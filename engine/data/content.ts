import { DATA_VOLUME } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { type LivePod, type LiveWorkload, tolerate } from "../ports";
import { hasStaticVolume, isUnbound, type MemberClaim, readClaims } from "./claim";
import { createdAt, isFilled, isMadeBy } from "./ownership";
import { isVerified } from "./volumes";
import { hasWritten } from "./written";

/** What is known about etcd's data directory on a member's volume. It says nothing about other directories. */
export type Content =
  /** The PVC was never bound. */
  | "no-volume"
  /** Its first pod still exists, and has never started etcd. */
  | "untouched"
  /** etcd runs on it, and has applied only the initial member list. */
  | "unformed"
  /** It holds at most the data of a snapshot, or the data sent to a learner. */
  | "copy"
  | "written"
  | "unknown";

export interface Volume extends MemberClaim {
  content: Content;
}

/**
 * The controller creates a pod right after its PVC. This is too short for a cluster to form, accept a write and lose that
 * pod.
 */
const FIRST_POD_MS = 5000;

/** The PVCs of all possible ordinals. `founders`: the size of the initial cluster. */
export async function readVolumes(cluster: KubeCluster, pods: LivePod[], founders: number): Promise<Volume[]> {
  const read = async ({ ordinal, claim }: MemberClaim): Promise<Volume> => {
    const pod = pods.find((each) => each.ordinal === ordinal && !each.terminating);
    return { ordinal, claim, content: await contentOf(cluster, claim, pod, founders) };
  };
  return Promise.all((await readClaims(cluster)).map(read));
}

async function contentOf(
  cluster: KubeCluster,
  claim: Volume["claim"],
  pod: LivePod | undefined,
  founders: number,
): Promise<Content> {
  if (isFilled(claim)) return "unknown";
  if (isUnbound(claim)) return "no-volume";
  if (!pod || pod.exit) return "unknown";
  if (!pod.running) return Math.abs(pod.createdAt! - createdAt(claim)) <= FIRST_POD_MS ? "untouched" : "unknown";
  const isWritten = hasWritten(await cluster.publicStatus(pod).catch(tolerate("no-answer")), founders);
  if (isWritten === undefined) return "unknown";
  return isWritten ? "written" : "unformed";
}

/**
 * Whether it is proven that the PVC was created for this workload, and that nothing was ever written anywhere on its
 * volume.
 */
export function isEmpty({ claim, content }: Volume, workload: LiveWorkload | undefined): boolean {
  const isUnwritten = content === "no-volume" || content === "untouched" || content === "unformed";
  return isUnwritten && !isVerified(claim) && holdsOnlyMemberData(claim, workload);
}

/** A pre-provisioned volume may have come with data, and another container may have written to the volume. */
export function holdsOnlyMemberData(claim: Volume["claim"], workload: LiveWorkload | undefined): boolean {
  if (!isMadeBy(claim, workload) || isFilled(claim)) return false;
  return isUnbound(claim) || (!hasStaticVolume(claim) && !hasOtherWriter(workload!));
}

interface Container {
  name: string;
  volumeMounts?: { name: string; readOnly?: boolean }[];
}

function hasOtherWriter({ object }: LiveWorkload): boolean {
  const { template } = object.spec as { template: { spec: { initContainers?: Container[]; containers: Container[] } } };
  return [template.spec.initContainers, template.spec.containers]
    .flat()
    .some(
      (container) =>
        container?.name !== "etcd" &&
        container?.volumeMounts?.some(({ name, readOnly }) => name === DATA_VOLUME && !readOnly),
    );
}
