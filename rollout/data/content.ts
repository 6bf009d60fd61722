import { DATA_VOLUME } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { type LivePod, type LiveWorkload, tolerate } from "../ports";
import { hasStaticVolume, isUnbound, type MemberClaim, readClaims } from "./claim";
import { createdAt, isFilled, isMadeBy } from "./ownership";
import { isVerified } from "./volumes";
import { hasWritten } from "./written";

/** What is known of etcd's folder on a member's volume. It says nothing about other folders. */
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
  const isWritten = hasWritten(await cluster.publicStatus(pod).catch(tolerate("no-answer")), founders);
  if (isWritten === undefined) return "unknown";
  return isWritten ? "written" : "unformed";
}

/** Whether it is proven that this workload has made the claim, and that nothing was ever written to any part of its volume. */
export function isEmpty({ claim, content }: Volume, workload: LiveWorkload | undefined): boolean {
  const isUnwritten = content === "no-volume" || content === "untouched" || content === "unformed";
  return isUnwritten && !isVerified(claim) && holdsOnlyMemberData(claim, workload);
}

/** A volume that was made in advance may have come with data, and another container may have put some there. */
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
