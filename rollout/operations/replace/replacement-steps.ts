import { type EtcdSpec, withoutToken } from "../../../config";
import { type Effect, type PlanStep, type Replacement, wordsFor } from "../../cluster";
import type { VolumeState } from "../../data";
import { allSteps } from "../../walk";
import { sizePlanStep } from "../resize";

/** The member that is being replaced, at one moment. */
export interface ReplacementState {
  member: string;
  /**
   * Its entry in the member list: the `former` member, or the new one, which is `added` as a learner, has `joined`, or
   * is a `voter`. Absent: the former member was removed.
   */
  entry?: "former" | "added" | "joined" | "voter" | undefined;
  volume: VolumeState;
  /** Whether the alarm CORRUPT names the former member. etcd raises it again as long as that is there. */
  isBlamed?: boolean;
  /** The new volume, if the update makes it. */
  storage?: EtcdSpec["storage"] | undefined;
  /** The member that takes over the leadership; absent if the former member does not lead. */
  heir?: string | undefined;
}

export type ReplacementStep =
  | { kind: "move-leader"; member: string; heir: string }
  | { kind: "create-volume"; member: string; storage: EtcdSpec["storage"] }
  | { kind: "disarm" | "remove" | "delete-volume" | "add" | "start" | "promote"; member: string };

/**
 * The next step of a replacement; undefined if the new member has a vote. As with `nextSizeStep`, preview and update both
 * take their steps from here.
 *
 * The volume is deleted as long as nobody is registered: etcd does not start a new member on the data of another one.
 * A volume that the update makes comes after the learner: the pod follows it at once, and would exit if it could not join.
 */
export function nextReplacementStep(state: ReplacementState): ReplacementStep | undefined {
  const { member, entry, volume, storage, heir } = state;
  if (state.isBlamed) return { kind: "disarm", member };
  if (entry === "voter") return undefined;
  if (entry === "former")
    return heir === undefined ? { kind: "remove", member } : { kind: "move-leader", member, heir };
  if (volume === "old") return { kind: "delete-volume", member };
  if (entry === undefined) return { kind: "add", member };
  if (volume === "missing") return { kind: "create-volume", member, storage: storage! };
  return { kind: entry === "added" ? "start" : "promote", member };
}

/** The state after a step. */
function afterStep(state: ReplacementState, { kind }: ReplacementStep): ReplacementState {
  switch (kind) {
    case "disarm":
      return { ...state, isBlamed: false };
    case "move-leader":
      return { ...state, heir: undefined };
    case "remove":
      return { ...state, entry: undefined };
    case "delete-volume":
      return { ...state, volume: state.storage === undefined ? "new" : "missing" };
    case "create-volume":
      return { ...state, volume: "new" };
    case "add":
      return { ...state, entry: "added" };
    case "start":
      return { ...state, entry: "joined" };
    case "promote":
      return { ...state, entry: "voter" };
  }
}

/** All steps that are left. */
export function replacementSteps(observed: ReplacementState): ReplacementStep[] {
  return allSteps(observed, nextReplacementStep, afterStep).steps;
}

const EFFECTS: Record<ReplacementStep["kind"], Effect> = {
  disarm: "none",
  "move-leader": "none",
  remove: "none",
  "delete-volume": "delete-volume",
  "create-volume": "none",
  add: "none",
  start: "restart",
  promote: "none",
};

/** The member has no vote while it is away, so the others keep their quorum however few they are. */
export function replacementPlanStep(step: ReplacementStep, spec: EtcdSpec, { reason }: Replacement): PlanStep {
  if (reason === "new") return joiningStep(step);
  const text = replacementStepText(step, spec);
  return { ...step, pass: "replace", effect: EFFECTS[step.kind], text, ...(spec.hosts && { onHosts: true }) };
}

/** The same steps, on a host that has had no member. */
function joiningStep(step: ReplacementStep): PlanStep {
  const { kind, member } = step;
  if (kind === "add" || kind === "start" || kind === "promote") return sizePlanStep({ kind, member });
  const text = kind === "delete-volume" ? `set aside what ${member} has in its data directory` : textOf(step, {});
  return { ...step, effect: "none", text: `grow: ${text}` };
}

/** The step before all others: they begin only when a new volume is known to work. */
export function proofStep({ token, proof }: Replacement): PlanStep {
  const member = withoutToken(token);
  const [kind, text] =
    proof === "due"
      ? ["prove-volume", `check that ${member} can get a new volume`]
      : ["drop-probe", `clean up after the interrupted check for ${member}`];
  return { kind, member, pass: "replace", effect: "none", text: `replace: ${text}` };
}

/** The text of a step. A preview prints it, and an update records it. */
export function replacementStepText(step: ReplacementStep, spec: Pick<EtcdSpec, "hosts"> = {}): string {
  return `replace: ${textOf(step, spec)}`;
}

function textOf(step: ReplacementStep, spec: Pick<EtcdSpec, "hosts">): string {
  const { volume } = wordsFor(spec);
  switch (step.kind) {
    case "disarm":
      return `disarm the alarm CORRUPT of ${step.member}`;
    case "move-leader":
      return `move leadership from ${step.member} to ${step.heir}`;
    case "remove":
      return `remove ${step.member} from the cluster`;
    case "delete-volume":
      return `delete the ${volume} of ${step.member}`;
    case "create-volume":
      return `create a volume ${volumeText(step.storage)} for ${step.member}`;
    case "add":
      return `add ${step.member} as a learner`;
    case "start":
      return `start ${step.member} on a new ${volume}`;
    case "promote":
      return `promote ${step.member} to a voter`;
  }
}

function volumeText({ className, size }: EtcdSpec["storage"]): string {
  if (className === undefined) return `of ${size}`;
  return className === "" ? "without a StorageClass" : `of StorageClass ${className}`;
}
