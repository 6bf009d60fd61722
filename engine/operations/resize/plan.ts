import type { EtcdSpec } from "../../../config";
import { comingPod, type KubeObservation, ordinalOf } from "../../cluster";
import { createdAfter } from "../../members";
import type { SizeStep } from "../../plan";
import type { Member } from "../../ports";
import { allSteps } from "../../restarts";
import { afterStep, nextSizeStep, type SizeState } from "./next-step";

/** The steps that bring the cluster to the spec's size. */
export interface SizePlan {
  steps: SizeStep[];
  notes: string[];
}

/** Plans the steps from the observed number of members to that of the spec. */
export function planSize(
  { size, leader, pods }: Partial<Pick<KubeObservation, "size" | "leader" | "pods">>,
  spec: EtcdSpec,
): SizePlan {
  if (!size) return { steps: [], notes: [] };
  const from: SizeState = { ...size, leader, candidates: pods };
  const { steps } = allSteps(from, (state) => nextSizeStep(state, spec), afterStep);
  return { steps, notes: notesFor(size.members, spec.replicas) };
}

/** The cluster after the resize, in as much detail as later steps need. */
export function afterResize(observation: KubeObservation, { steps }: SizePlan, spec: EtcdSpec): KubeObservation {
  const { members = [], cluster } = observation;
  const successor = steps.findLast((step) => step.kind === "move-leader")?.successor;
  const after = members.filter((member) => (ordinalOf(spec, member) ?? 0) < spec.replicas);
  const leader = successor !== undefined && { leader: successor };
  return withNewMembers({ ...observation, cluster: cluster.ofSize(spec.replicas), members: after, ...leader });
}

/** Adds the new members, because one of them may be the oldest by the time the leadership is transferred. */
function withNewMembers(observation: KubeObservation): KubeObservation {
  const { cluster, workload, size, pods, members = [] } = observation;
  const ordinals = [...Array(cluster.spec.replicas).keys()].slice(size!.members);
  const added = ordinals.map((ordinal) => ({ ...comingPod(cluster.spec, workload!, ordinal), ...createdAfter(pods) }));
  const entries = added.map(({ name }): Member => ({ id: "", name, peerUrls: [], clientUrls: [], isLearner: false }));
  const others = members.filter((member) => !ordinals.includes(ordinalOf(cluster.spec, member) ?? -1));
  return { ...observation, pods: [...pods, ...added], members: [...others, ...entries] };
}

export const TWO_MEMBERS =
  "for a few seconds the cluster has two members: if one of them fails then, writes pause until it is back";

function notesFor(from: number, to: number): string[] {
  const passesTwo = Math.min(from, to) === 1 && Math.max(from, to) > 2;
  return [
    ...(passesTwo ? [TWO_MEMBERS] : []),
    ...(to < from ? ["the PersistentVolumeClaims of members that leave are kept"] : []),
  ];
}
