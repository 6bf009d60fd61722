import { PLAIN, type Stage, stageOf, TEMPLATE_HASH } from "../../manifests";
import type { Observation } from "../cluster";
import { lostMember } from "../data";
import type { RollingRestart } from "../plan";
import { type LivePod, tolerate } from "../ports";
import { hashOf, isDown, offeredDefaults, type Rendering, sameStage } from "../restarts";
import { revisionOf } from "../x509";
import { isBridged } from "./bridged";
import type { Repair } from "./find";
import { relayMounts } from "./unfit";

/* Which members a repair restarts, in which order, and on which template. */

export interface RepairPhase extends Repair {
  purpose: "repair" | "repair-unfit" | "relay" | "mount-new-secrets";
}

/** The rolling restarts of a repair. With a relay: that member, then the others, and then that member again. */
export async function phasesOf(observation: Observation, repair: Repair): Promise<RepairPhase[]> {
  if (!repair.relays) return repair.cause ? [{ ...repair, purpose: "repair-unfit" }] : byStage(observation, repair);
  const order = await repairOrder(observation, repair.members);
  const name = repair.relay ?? order[0]!;
  const { relay, others } = relayMounts(observation, repair.tls ?? observation.liveTls!);
  const alone = { ...repair, members: [name], pauses: false };
  return [
    ...(repair.relay ? [] : [{ ...alone, tls: relay, purpose: "relay" as const }]),
    { ...repair, members: order.filter((each) => each !== name), tls: others, purpose: "repair-unfit" },
    { ...alone, tls: others, relays: false, purpose: "mount-new-secrets" },
  ];
}

/** Each member keeps its stage. Those on `bridge` come last, because the others can reach them until then. */
function byStage({ cluster, pods }: Observation, repair: Repair): RepairPhase[] {
  const bridged = repair.members.filter((member) => pods.some((pod) => pod.name === member && isBridged(pod)));
  const phase: RepairPhase = { ...repair, purpose: "repair" };
  const others = repair.members.filter((member) => !bridged.includes(member));
  if (bridged.length === 0 || others.length === 0) return [phase];
  return [
    { ...phase, members: others },
    { ...phase, members: bridged, pauses: lostMember(pods, cluster.spec.replicas) !== undefined },
  ];
}

/** Renders the members as they run, with the repair's trust bundle. */
export function repairRendering(owner: string, observation: Observation, repair: Repair): Rendering {
  const { bundle: pem, coming, tls = observation.liveTls } = repair;
  const offered = offeredDefaults(observation);
  return {
    spec: observation.cluster.spec,
    owner,
    offered,
    trustRevision: revisionOf({ pem, coming }),
    ...(tls && { tls }),
  };
}

/** The stage of the workload's template. */
export function currentStage({ workload }: Observation): Stage {
  return stageOf(workload?.templateAnnotations) ?? PLAIN;
}

/**
 * The stage of the members to restart, which the repair keeps. Another stage would need other peer URLs, and there may
 * be no member that can register them. During a rolling restart, the template may already be on another stage.
 */
export function repairStage(observation: Observation, { members }: Repair): Stage {
  const pod = observation.pods.find(({ name }) => members.includes(name));
  return stageOf(pod?.annotations) ?? currentStage(observation);
}

export function repairRestart(observation: Observation, repair: RepairPhase): RollingRestart {
  const reason = repair.purpose === "mount-new-secrets" ? repair.purpose : "repair";
  return { reason, number: 1, of: 1, to: repairStage(observation, repair) };
}

/**
 * Members that are down and whose settings differ from the repair's. They restart even if they already have its CAs,
 * because an earlier repair may have given them a config with which they cannot start.
 */
export function downWithOtherSettings(owner: string, observation: Observation, repair: Repair): string[] {
  const stage = repairStage(observation, repair);
  const hash = hashOf(repairRendering(owner, observation, repair), stage);
  const isOnStage = ({ annotations }: LivePod): boolean => sameStage(stageOf(annotations) ?? PLAIN, stage);
  return observation.pods
    .filter((pod) => isDown(pod) && isOnStage(pod) && pod.annotations[TEMPLATE_HASH] !== hash)
    .map(({ name }) => name);
}

/** The order of the restarts: members that are down first, then from the highest ordinal down, the leader last. */
export async function repairOrder({ cluster, pods }: Observation, names: string[]): Promise<string[]> {
  const left = pods.filter(({ name }) => names.includes(name));
  const turns = await Promise.all(
    left.map(async (pod) => {
      // A process that has just started may be part of the quorum before its pod is ready.
      if (!pod.ready || pod.terminating) return pod.running ? 0 : -1;
      return (await cluster.publicStatus(pod).catch(tolerate("no-answer")))?.leads ? 2 : 1;
    }),
  );
  const turnOf = new Map(left.map(({ name }, index) => [name, turns[index]!]));
  return [...left]
    .sort((a, b) => turnOf.get(a.name)! - turnOf.get(b.name)! || b.ordinal - a.ordinal)
    .map(({ name }) => name);
}

export function majorityOf(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}
