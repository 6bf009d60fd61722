import { TEMPLATE_HASH } from "../../manifests";
import { type Observation, votersOf } from "../cluster";
import { needsEveryVoter, type PlanStep } from "../plan";
import { afterRestarts, hashOf, pauseNote, rollingStep } from "../restarts";
import type { Repair } from "./find";
import {
  downWithOtherSettings,
  majorityOf,
  phasesOf,
  type RepairPhase,
  repairOrder,
  repairRendering,
  repairRestart,
  repairStage,
} from "./restarts";

/** The preview of a repair: its steps, notes, and the cluster afterwards. */
export async function planRepair(
  owner: string,
  observation: Observation,
  repair: Repair,
): Promise<{ steps: PlanStep[]; notes: string[]; after: Observation }> {
  const planned = { steps: [] as PlanStep[], after: observation };
  for (const phase of await phasesOf(observation, repair)) {
    const { steps, after } = await planPhase(owner, planned.after, phase);
    Object.assign(planned, { steps: [...planned.steps, ...steps], after });
  }
  return { ...planned, notes: repairNotes(observation, repair, votersOf(observation)) };
}

/** With three members, the relay and either of the others are a quorum. */
function pausesWrites({ cluster }: Observation, { pauses, relays }: Repair): boolean {
  return pauses && !(relays && cluster.spec.replicas === 3);
}

async function planPhase(
  owner: string,
  observation: Observation,
  repair: RepairPhase,
): Promise<{ steps: PlanStep[]; after: Observation }> {
  const rolling = repairRestart(observation, repair);
  const rendering = repairRendering(owner, observation, repair);
  const { trustRevision } = rendering;
  const stage = repairStage(observation, repair);
  const hash = hashOf(rendering, stage);
  const changes = observation.workload?.templateAnnotations[TEMPLATE_HASH] !== hash;
  const order = await repairOrder(observation, [
    ...repair.members,
    ...downWithOtherSettings(owner, observation, repair),
  ]);
  const voters = votersOf(observation);
  const restart = (member: string): PlanStep => ({
    ...rollingStep(rolling, { kind: "restart", member }),
    voters,
    purposes: [{ kind: repair.purpose }],
    pauses: pausesWrites(observation, repair),
  });
  const after = hash ? afterRestarts(observation, { hash, stage, trustRevision }, order) : observation;
  return {
    steps: [...(changes ? [rollingStep(rolling, { kind: "template" })] : []), ...order.map(restart)],
    after: repair.tls ? { ...after, liveTls: repair.tls } : after,
  };
}

function repairNotes(observation: Observation, repair: Repair, voters: number): string[] {
  const { replicas } = observation.cluster.spec;
  const { members, cause, relays } = repair;
  const pauses = pausesWrites(observation, repair);
  const why =
    cause || relays
      ? "members cannot dial each other with the certificates that they have, so they restart without the health check"
      : "members do not trust the certificates in their own Secrets: no update ran after their CA was renewed, and since then the certificates were renewed with its new key, or the CA's old certificate has expired";
  const cost = pauses
    ? `repair: writes pause for about one restart, from the restart of member ${replicas - majorityOf(replicas) + 1} of ${replicas} until ${majorityOf(replicas)} members trust each other; no acknowledged write is lost, because every member keeps its volume`
    : `repair: ${cause || relays ? "the open connections keep a quorum" : "members trust each other"}, so writes continue; members are restarted one at a time`;
  const evidence = `repair: the update checks before each restart (${members.join(", ")}) that the member still has its own PersistentVolumeClaim, and afterwards that the member has the same ID`;
  const pausesBySize = replicas === 1 || (needsEveryVoter(voters) && !pauses);
  return [why, pausesBySize ? pauseNote(voters) : cost, evidence];
}
