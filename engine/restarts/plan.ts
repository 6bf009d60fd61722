import type { Stage } from "../../manifests";
import { needsEveryVoter, type PlanStep, type RestartAction, type RollingRestart, type RollingStep } from "../plan";
import { allSteps } from "./all-steps";
import type { MemberState } from "./member-states";
import { after, hasOnlyTargetUrl, nextStep, type RestartState, type RestartTarget } from "./next-step";
import { stagesBetween } from "./stages";

export interface PlanInput {
  replicas: number;
  /** Defaults to `replicas`. */
  voters?: number;
  target: Stage;
  members: MemberState[];
  /** Stage of the workload's template, on which a recreated pod would start. */
  templateStage: Stage;
  templateHash?: string;
  /** Hash of the member template for a stage; `undefined` if some part of the template is not known yet. */
  hashOf: (stage: Stage) => string | undefined;
  /** Name of the current leader; absent if the cluster did not answer. */
  leader?: string;
  peerUrl: RestartTarget["peerUrl"];
  /** Why the members restart. Used only if the plan has a single rolling restart. */
  reason?: RollingRestart["reason"];
}

export interface PlannedRestart {
  rolling: RollingRestart;
  /** Whether another rolling restart follows, in which case Pulumi never sees this template. */
  intermediate: boolean;
  steps: PlanStep[];
}

export interface Plan {
  rollingRestarts: PlannedRestart[];
  steps: PlanStep[];
  notes: string[];
  /** The note that names the current leader. */
  leaderNote?: string;
  /** The expected members and leader after the plan has run; absent if nothing is planned or they are unknown. */
  members?: MemberState[];
  leader?: string;
}

export const NO_PLAN: Plan = { rollingRestarts: [], steps: [], notes: [] };

/**
 * Plans the rolling restarts that take the running members to the target stage, and the steps of each.
 *
 * The plan and the real update both get their steps from `nextStep`. They differ only if the cluster changes in
 * between, for example if another member becomes leader.
 */
export function planRollout(input: PlanInput): Plan {
  const running = [...input.members.map((member) => member.stage), input.templateStage];
  const stages = stagesBetween(running, input.target, input.replicas);
  const pending = stages.filter((stage) => stages.length > 1 || needsRestart(input, stage));
  const rollingRestarts: PlannedRestart[] = [];
  let state: RestartResult = input;
  pending.forEach((to, index) => {
    const rolling = {
      to,
      number: index + 1,
      of: pending.length,
      reason: pending.length === 1 ? input.reason : undefined,
    };
    const predicted = planAhead(input, state, rolling);
    state = predicted.result;
    const intermediate = index < pending.length - 1;
    rollingRestarts.push({ rolling, intermediate, steps: predicted.steps });
  });
  const steps = rollingRestarts.flatMap((planned) => planned.steps);
  return {
    rollingRestarts,
    steps,
    ...notesFor(input, steps),
    members: state.members,
    ...(state.leader && { leader: state.leader }),
  };
}

/** The state after one rolling restart, from which the next one starts. */
type RestartResult = Pick<PlanInput, "members" | "leader" | "templateHash">;

function needsRestart(input: PlanInput, to: Stage): boolean {
  const target = targetOf(input, to);
  if (input.templateHash !== target.hash) return true;
  return input.members.some((member) => member.templateHash !== target.hash || !hasOnlyTargetUrl(member, target));
}

function targetOf({ hashOf, peerUrl }: PlanInput, to: Stage): RestartTarget {
  // An unknown hash gets a placeholder that matches no pod, so that every member is planned to restart.
  return { to, hash: hashOf(to) ?? `not known yet: ${to.peer} ${to.client}`, peerUrl };
}

/** Simulates one rolling restart. Returns its steps and the state that it ends in. */
function planAhead(input: PlanInput, { members, leader, templateHash }: RestartResult, rolling: RollingRestart) {
  const target = targetOf(input, rolling.to);
  const from: RestartState = { members, leader, templateSet: false };
  const { steps: all, state } = allSteps(
    from,
    (now) => nextStep(now, target),
    (now, step) => after(now, step, target),
  );
  const steps = all
    .filter(({ kind }) => kind !== "template" || templateHash !== target.hash)
    .map(({ when: _, ...action }) => ({ ...rollingStep(rolling, action), voters: input.voters ?? input.replicas }));
  const result: RestartResult = {
    members: state.members,
    templateHash: target.hash,
    ...(state.leader && { leader: state.leader }),
  };
  return { steps, result };
}

export function rollingStep(rolling: RollingRestart, action: RestartAction): RollingStep {
  return { during: "rolling-restart", rolling, ...action };
}

function notesFor(
  { replicas, voters = replicas, leader }: PlanInput,
  steps: PlanStep[],
): Pick<Plan, "notes" | "leaderNote"> {
  if (!steps.some((step) => step.kind === "restart")) return { notes: [] };
  const pause = needsEveryVoter(voters) ? [pauseNote(voters)] : [];
  if (replicas === 1) return { notes: pause };
  if (!leader) return { notes: ["the leader is not known now; it is restarted last", ...pause] };
  if (!steps.some(({ kind, member }) => kind === "restart" && member === leader)) return { notes: pause };
  const leaderNote = `${leader} is the leader and is restarted last; the order changes if the leader does`;
  return { notes: [leaderNote, ...pause], leaderNote };
}

/** The note for a cluster of one or two voters, which loses its quorum at each restart. */
export function pauseNote(voters: number): string {
  return voters === 1
    ? "one member: reads and writes pause briefly while it restarts"
    : "two members: reads and writes pause briefly at each restart";
}

/** Omits the note that names the leader. Use it when the leader may change before the steps run. */
export function notesWithoutLeader({ notes, leaderNote }: Pick<Plan, "notes" | "leaderNote">): string[] {
  return notes.filter((note) => note !== leaderNote);
}
