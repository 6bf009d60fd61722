import { type EtcdSpec, memberName, withoutPeerService } from "../../config";
import { PLAIN, type Stage, stageOf, TEMPLATE_HASH } from "../../manifests";
import type { LivePod, LiveWorkload, Member } from "../ports";

/** The planner's view of a member: its pod, and its entry in the member list. */
export interface MemberState {
  name: string;
  ordinal: number;
  /** Stage on which the member's pod runs, or on which a missing pod will start. */
  stage: Stage;
  /** Hash of the template from which the member's pod was created; absent if that is not known. */
  templateHash?: string;
  ready: boolean;
  /** See `LivePod`. */
  createdAt?: number | undefined;
  /** Whether the member can become leader. True if no member answered. */
  voter: boolean;
  /** The URLs of its pod in the raft membership; absent if the cluster did not answer. */
  peerUrls?: string[];
}

/** The input for `memberStates`. `members` is absent if no member answered. */
interface Source {
  workload?: LiveWorkload | undefined;
  pods: LivePod[];
  members?: Member[] | undefined;
}

/** The states of all members in the spec, by ordinal. */
export function memberStates(spec: EtcdSpec, { workload, pods, members }: Source): MemberState[] {
  return Array.from({ length: spec.replicas }, (_, ordinal) => {
    const name = memberName(spec, ordinal);
    const pod = pods.find((candidate) => candidate.ordinal === ordinal);
    const member = members?.find((candidate) => candidate.name === name);
    const templateStage = workload && stageOf(workload.templateAnnotations);
    const templateHash = hashOfPod(workload, pod);
    return {
      name,
      ordinal,
      stage: (pod && stageOf(pod.annotations)) ?? templateStage ?? PLAIN,
      ready: pod?.ready === true && !pod.terminating,
      voter: member ? !member.isLearner : members === undefined,
      createdAt: pod?.createdAt,
      ...(templateHash && { templateHash }),
      ...(member && { peerUrls: withoutPeerService(spec, ordinal, member.peerUrls) }),
    };
  });
}

/** Like `memberStates`, but a pod in `mustRestart` counts as outdated whatever its template. */
export function statesToRestart(spec: EtcdSpec, source: Source, mustRestart: string[] = []): MemberState[] {
  const isDue = (ordinal: number): boolean =>
    source.pods.some((pod) => pod.ordinal === ordinal && mustRestart.includes(pod.uid));
  return memberStates(spec, source).map((state) => {
    const { templateHash: _, ...outdated } = state;
    return isDue(state.ordinal) ? outdated : state;
  });
}

/**
 * The hash of the template from which a pod was created. If somebody changed the template but not its hash annotation,
 * the pod and the template have the same hash but different controller revisions. The pod's hash is then ignored.
 */
function hashOfPod(workload: LiveWorkload | undefined, pod: LivePod | undefined): string | undefined {
  const hash = pod?.annotations[TEMPLATE_HASH];
  const current = workload?.templateAnnotations[TEMPLATE_HASH];
  if (pod && workload && hash === current && pod.revision !== workload.updateRevision) return undefined;
  return hash;
}
