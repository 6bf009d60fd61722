import type { KubeObject } from "../../../manifests";
import type { KubeCluster } from "../../cluster";
import { type Claim, hasStaticVolume, hasWritten, isUnbound, type MemberClaim, readClaims } from "../../data";
import { type LivePod, tolerate } from "../../ports";

/** What is known of the content of a member's volume. */
export type Content =
  /** The claim was never bound. */
  | "no-volume"
  /** Its first pod still exists, and has never started etcd. */
  | "untouched"
  /** etcd runs on it, and has applied nothing but the list of the first members. */
  | "unformed"
  /** It has at most the data of a snapshot, or what a learner was sent. */
  | "copy"
  | "written"
  | "unknown";

export interface Volume extends MemberClaim {
  content: Content;
}

/** The controller creates a pod right after its claim. No cluster forms, takes a write and loses that pod in this time. */
const FIRST_POD_MS = 5000;

/** The claims of all possible members. `founders`: with how many members the pods were to form a cluster. */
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
  const isWritten = hasWritten(await cluster.vitals(pod).catch(tolerate("no-answer")), founders);
  if (isWritten === undefined) return "unknown";
  return isWritten ? "written" : "unformed";
}

/** A claim that is filled from a snapshot or another volume is somebody's way to bring data. */
export function isFilled({ spec }: Claim): boolean {
  return Boolean(spec?.dataSource ?? spec?.dataSourceRef);
}

/** In milliseconds since 1970. */
export function createdAt({ metadata }: KubeObject): number {
  return Date.parse(metadata.creationTimestamp ?? "");
}

/** Whether it is proven that the volume never held a write. One that was made in advance may have come with data. */
export function isEmpty({ claim, content }: Volume): boolean {
  return content === "no-volume" || content === "unformed" || (content === "untouched" && !hasStaticVolume(claim));
}

export function namesOf(volumes: Pick<Volume, "claim">[]): string[] {
  return volumes.map(({ claim }) => claim.metadata.name);
}
