import { peerScheme, type Stage } from "../../manifests";
import { type Effect, needsEveryVoter, type PlanStep } from "../cluster";
import { allSteps } from "./all-steps";
import type { MemberState } from "./member-states";
import { type Action, after, hasOnlyTargetUrl, nextStep, type PassState, type PassTarget } from "./next-step";
import { stageName, stagesToWalk } from "./stages";

export interface PlanInput {
  replicas: number;
  /** Default: `replicas`. */
  voters?: number;
  target: Stage;
  members: MemberState[];
  /** Stage of the workload's template, on which a recreated pod would start. */
  templateStage: Stage;
  templateHash?: string;
  /** Hash of the member template on a stage; `undefined` if some part of the template is not known yet. */
  hashOf: (stage: Stage) => string | undefined;
  /** Name of the present leader; absent if the cluster did not answer. */
  leader?: string;
  peerUrl: PassTarget["peerUrl"];
  /** Purpose of the pass if there is only one, such as `widen`. Default: `pass n/m`. */
  label?: string;
}

export interface Step extends PlanStep {
  kind: Action["kind"];
  pass: string;
}

export interface Pass {
  number: number;
  /** Prefix of its steps: `pass 1/2`, or the purpose of the only pass. */
  label: string;
  /** Absent if the pass only has a number. */
  purpose?: string;
  to: Stage;
  /** Whether another pass follows. Pulumi then never sees this pass's template. */
  intermediate: boolean;
  steps: Step[];
}

export interface Plan {
  passes: Pass[];
  steps: Step[];
  notes: string[];
  /** The one of the notes that names the present leader. */
  leaderNote?: string;
  /** The members after the plan, and the expected leader; absent if nothing is planned, or if it is not known. */
  members?: MemberState[];
  leader?: string;
}

export const NO_PLAN: Plan = { passes: [], steps: [], notes: [] };

/**
 * Plans the walk from the running members to the target: the passes, and the steps of each.
 *
 * The walk itself takes its steps from the same function, `nextStep`. So it differs from the plan only if the cluster
 * changes in between, for example if another member becomes leader.
 */
export function planRollout(input: PlanInput): Plan {
  const running = [...input.members.map((member) => member.stage), input.templateStage];
  const stages = stagesToWalk(running, input.target, input.replicas);
  const pending = stages.filter((stage) => stages.length > 1 || needsPass(input, stage));
  const passes: Pass[] = [];
  let state: PassResult = input;
  pending.forEach((to, index) => {
    const purpose = pending.length === 1 ? input.label : undefined;
    const label = purpose ?? `pass ${index + 1}/${pending.length}`;
    const rehearsed = rehearse(input, state, to, new StepWording(label, to));
    state = rehearsed.result;
    const intermediate = index < pending.length - 1;
    passes.push({ number: index + 1, label, ...(purpose && { purpose }), to, intermediate, steps: rehearsed.steps });
  });
  const steps = passes.flatMap((pass) => pass.steps);
  return {
    passes,
    steps,
    ...notesFor(input, steps),
    members: state.members,
    ...(state.leader && { leader: state.leader }),
  };
}

/** The state after one pass, from which the next one starts. */
type PassResult = Pick<PlanInput, "members" | "leader" | "templateHash">;

function needsPass(input: PlanInput, to: Stage): boolean {
  const target = targetOf(input, to);
  if (input.templateHash !== target.hash) return true;
  return input.members.some((member) => member.templateHash !== target.hash || !hasOnlyTargetUrl(member, target));
}

function targetOf({ hashOf, peerUrl }: PlanInput, to: Stage): PassTarget {
  // No pod has a template that is not known yet.
  return { to, hash: hashOf(to) ?? `not known yet: ${stageName(to)}`, peerUrl };
}

/** Applies the steps of a pass to the state from which it starts. */
function rehearse(input: PlanInput, { members, leader, templateHash }: PassResult, to: Stage, wording: StepWording) {
  const target = targetOf(input, to);
  const from: PassState = { members, leader, templateSet: false };
  const { steps: all, state } = allSteps(
    from,
    (now) => nextStep(now, target),
    (now, step) => after(now, step, target),
  );
  const steps = all
    .filter(({ kind }) => kind !== "template" || templateHash !== target.hash)
    .map((each) => ({ ...wording.of(each), voters: input.voters ?? input.replicas }));
  const result: PassResult = {
    members: state.members,
    templateHash: target.hash,
    ...(state.leader && { leader: state.leader }),
  };
  return { steps, result };
}

const EFFECTS: Record<Action["kind"], Effect> = {
  template: "none",
  "register-both": "none",
  "register-final": "none",
  "move-leader": "none",
  restart: "restart",
};

/** Makes the steps of a pass. A walk records their text. */
export class StepWording {
  constructor(
    private readonly label: string,
    private readonly to: Stage,
  ) {}

  of(step: Action): Step {
    const member = step.kind === "template" ? {} : { member: step.member };
    return {
      kind: step.kind,
      pass: this.label,
      ...member,
      ...(step.kind === "move-leader" && { heir: step.heir }),
      effect: EFFECTS[step.kind],
      text: `${this.label}: ${this.text(step)}`,
    };
  }

  private text(step: Action): string {
    switch (step.kind) {
      case "template":
        return `set the member template to ${stageName(this.to)}`;
      case "restart":
        return `restart ${step.member}`;
      case "move-leader":
        return `move leadership from ${step.member} to ${step.heir}`;
      case "register-both":
        return `register the peer URLs of ${step.member}: http and https`;
      case "register-final":
        return `register the peer URL of ${step.member}: ${peerScheme(this.to)}`;
    }
  }
}

function notesFor(
  { replicas, voters = replicas, leader }: PlanInput,
  steps: Step[],
): Pick<Plan, "notes" | "leaderNote"> {
  if (!steps.some((step) => step.kind === "restart")) return { notes: [] };
  const pause = needsEveryVoter(voters) ? [pauseNote(voters)] : [];
  if (replicas === 1) return { notes: pause };
  if (!leader) return { notes: ["the leader is not known now; it is restarted last", ...pause] };
  if (!steps.some(({ kind, member }) => kind === "restart" && member === leader)) return { notes: pause };
  const leaderNote = `${leader} leads now and is restarted last; the order changes if another member takes over`;
  return { notes: [leaderNote, ...pause], leaderNote };
}

/** For restarts in a cluster that needs every voter. */
export function pauseNote(voters: number): string {
  return voters === 1
    ? "one member: reads and writes pause briefly while it restarts"
    : "two members: reads and writes pause briefly at each restart";
}

/** For notes that are read when another member may lead. */
export function notesWithoutLeader({ notes, leaderNote }: Pick<Plan, "notes" | "leaderNote">): string[] {
  return notes.filter((note) => note !== leaderNote);
}
