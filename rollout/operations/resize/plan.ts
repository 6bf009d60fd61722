import { type EtcdSpec, memberName } from "../../../config";
import { type KubeObservation, ordinalOf } from "../../cluster";
import type { SizeStep } from "../../plan";
import { allSteps } from "../../restarts";
import { afterStep, nextSizeStep, type SizeState } from "./next-step";

/** How the cluster gets as many members as the spec has. */
export interface SizePlan {
  steps: SizeStep[];
  notes: string[];
}

export const NO_SIZE_PLAN: SizePlan = { steps: [], notes: [] };

/** Plans the steps from the observed number of members to that of the spec. */
export function planSize({ size, leader }: Pick<KubeObservation, "size" | "leader">, spec: EtcdSpec): SizePlan {
  if (!size) return NO_SIZE_PLAN;
  const from: SizeState = { ...size, leader };
  const { steps } = allSteps(from, (state) => nextSizeStep(state, spec), afterStep);
  return { steps, notes: notesFor(size.members, spec.replicas) };
}

/** The cluster afterwards, as far as further steps depend on it. */
export function afterResize(observation: KubeObservation, { steps }: SizePlan, spec: EtcdSpec): KubeObservation {
  const { members = [], cluster } = observation;
  const heir = steps.findLast((step) => step.kind === "move-leader")?.heir;
  const after = members.flatMap((member) => {
    const ordinal = ordinalOf(spec, member);
    if (ordinal === undefined) return [member];
    const isPromoted = steps.some((step) => step.kind === "promote" && step.member === memberName(spec, ordinal));
    return ordinal < spec.replicas ? [{ ...member, ...(isPromoted && { isLearner: false }) }] : [];
  });
  const leader = heir !== undefined && { leader: heir };
  return { ...observation, cluster: cluster.ofSize(spec.replicas), members: after, ...leader };
}

export const TWO_MEMBERS =
  "for some seconds the cluster has two members: if one of them fails then, writes pause until it is back";

function notesFor(from: number, to: number): string[] {
  const passesTwo = Math.min(from, to) === 1 && Math.max(from, to) > 2;
  return [
    ...(passesTwo ? [TWO_MEMBERS] : []),
    ...(to < from ? ["the PersistentVolumeClaims of members that leave are kept"] : []),
  ];
}
