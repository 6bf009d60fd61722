import type { PlanStep, RestoreStep } from "../ports";
import { displayText } from "./display";
import { recordedPass, volumeWords } from "./recorded";

/** The effects of an update on the running cluster. */
export interface Cost {
  /** Members that are restarted, stopped or replaced, once for each rolling restart or other operation. */
  restarts: number;
  /** Number of rolling restarts, and of other operations that restart members. */
  passes: number;
  /** Whether the cluster accepts no writes for some time. */
  pausesWrites: boolean;
  /** Whether the update may restart more members, for a reason that a preview cannot see. */
  mayBeMore: boolean;
  /** Volumes of members that are deleted. */
  deletedVolumes: number;
  /** Whether the cluster continues with other data: that of a snapshot, or of a single member. */
  replacesData: boolean;
  /** The workloads in the namespace that will or may lose access, and whether clients unknown to the preview may. */
  cutsOff: { workloads: string[]; unseenClients: boolean };
}

/** One way in which an update can lock clients out. */
export interface Lockout {
  kind: string;
  /** The workloads in the namespace that will or may lose access. */
  workloads: string[];
  /** Who is affected, in one line. */
  summary: string;
  /** Set if nothing suggests that the lockout will happen. Replaces `summary` if somebody else loses access. */
  besideOthers?: string;
  /** How to keep the clients that the preview cannot see. */
  advice?: string;
  /** For the end of the update: who has lost access. Absent if no known client has. */
  outcome?: string;
  /** What the user must do for them. */
  warning?: string;
}

/**
 * What a step does to clients and data.
 *
 * - `restart`: a member stops and starts again, or a new one takes its place.
 * - `unresponsive`: a member runs, but holds its requests.
 * - `pause`: members stop, and the cluster accepts no writes meanwhile, whatever its size.
 * - `delete-volume`: members lose their volumes.
 * - `replace-data`: the cluster continues with other data.
 */
export type Effect = "none" | "restart" | "unresponsive" | "pause" | "delete-volume" | "replace-data";

const RESTORE_EFFECTS: Partial<Record<RestoreStep["kind"], Effect>> = {
  stop: "pause",
  start: "pause",
  resume: "pause",
  write: "replace-data",
  "delete-volume": "delete-volume",
  "delete-others": "delete-volume",
};

/** Scaling has no effect: a member starts before it votes, stops after it has left the cluster, and keeps its volume. */
export function effectOf(step: PlanStep): Effect {
  if (step.during === "restore" || step.during === "recover")
    return step.isNewCluster ? "none" : (RESTORE_EFFECTS[step.kind] ?? "none");
  if (step.kind === "restart") return step.pauses ? "pause" : "restart";
  if (step.during === "replace" && step.kind === "start") return "restart";
  if (step.during === "replace" && step.kind === "delete-volume") return "delete-volume";
  if (step.kind === "defragment") return "unresponsive";
  return step.kind === "discard" ? "replace-data" : "none";
}

/** Whether writes pause as soon as one voter is unavailable. */
export function needsEveryVoter(voters: number): boolean {
  return voters <= 2;
}

/** Effects on data also count as restarts, so that a check that reads only `restarts` still blocks them. */
const CONSEQUENCES: Record<Effect, { restarts: boolean; pauses: "never" | "without a quorum" | "always" }> = {
  none: { restarts: false, pauses: "never" },
  restart: { restarts: true, pauses: "without a quorum" },
  unresponsive: { restarts: false, pauses: "without a quorum" },
  pause: { restarts: true, pauses: "always" },
  "delete-volume": { restarts: true, pauses: "never" },
  "replace-data": { restarts: true, pauses: "always" },
};

/** The cost of an update that a preview cannot plan. `running`: whether there are members that it could restart. */
export function unknownCost(running: boolean): Cost {
  return { ...costOf([]), mayBeMore: running, cutsOff: { workloads: [], unseenClients: running } };
}

export function costOf(steps: PlanStep[], lockouts: Lockout[] = []): Cost {
  const restarting = steps.filter((step) => CONSEQUENCES[effectOf(step)].restarts && membersOf(step).length > 0);
  return {
    restarts: countMembers(restarting),
    passes: new Set(restarting.map(recordedPass)).size,
    pausesWrites: steps.some(pauses),
    mayBeMore: steps.some(({ mayRestart }) => mayRestart),
    deletedVolumes: countMembers(having(steps, "delete-volume")),
    replacesData: having(steps, "replace-data").length > 0,
    cutsOff: {
      workloads: [...new Set(lockouts.flatMap(({ workloads }) => workloads))].sort(),
      unseenClients: lockouts.length > 0,
    },
  };
}

/** A line for display, or undefined if the plan costs nothing. `hasOutage`: whether writes are already failing. */
export function costLine(steps: PlanStep[], lockouts: Lockout[] = [], hasOutage = false): string | undefined {
  const { restarts, deletedVolumes } = costOf(steps);
  const held = countMembers(having(steps, "unresponsive"));
  const pace = steps.filter(isOfDownMember).length > 1 ? ", one at a time unless they are down" : ", one at a time";
  const order = steps.some(stopsCluster) ? "" : pace;
  const { volume, volumes } = volumeWords(areOnHosts(steps));
  const parts = [
    ...counted(restarts, "restart", `member restarts${order}`),
    ...counted(held, "member blocks requests", "members block requests, one at a time"),
    ...counted(deletedVolumes, `${volume} is deleted`, `${volumes} are deleted`),
  ];
  const writes = hasOutage && !steps.some(pauses) ? [] : [writesText(steps, lockouts.length > 0)];
  return parts.length > 0 ? `costs: ${[...parts, ...writes].join("; ")}` : undefined;
}

/** The data that the steps destroy, worst first. */
export function lossLines(steps: PlanStep[]): string[] {
  const members = [...new Set(having(steps, "delete-volume").flatMap(membersOf))].sort();
  const volumes = volumeWords(areOnHosts(steps))[members.length === 1 ? "volume" : "volumes"];
  const isCopied = areOnHosts(having(steps, "replace-data"));
  const when = isCopied ? ", after a test restore has succeeded" : "";
  return [
    ...having(steps, "replace-data").map(
      (step) => `this update replaces the data of the cluster, which loses all newer writes (${displayText(step)})`,
    ),
    ...(members.length > 0 ? [`this update deletes the ${volumes} of ${members.join(", ")}${when}`] : []),
  ];
}

function areOnHosts(steps: PlanStep[]): boolean {
  return steps.some(({ onHosts }) => onHosts);
}

function writesText(steps: PlanStep[], locksOut: boolean): string {
  if (steps.some(stopsCluster)) return "reads and writes pause until a member serves again";
  if (steps.filter(isOfDownMember).some(pauses)) return "reads and writes resume when a majority is back";
  const reasons = steps
    .filter(pauses)
    .map((step) => (effectOf(step) === "unresponsive" ? "blocks requests" : "restarts"));
  if (reasons.length === 0) return `reads and writes continue${locksOut ? " for clients with access" : ""}`;
  return `writes pause while a member ${[...new Set(reasons)].join(" or ")}`;
}

function pauses(step: PlanStep): boolean {
  const { voters } = step;
  const when = CONSEQUENCES[effectOf(step)].pauses;
  return when === "always" || (when === "without a quorum" && voters !== undefined && needsEveryVoter(voters));
}

function isOfDownMember(step: PlanStep): boolean {
  return step.during === "rolling-restart" && step.isDown === true;
}

function stopsCluster(step: PlanStep): boolean {
  return effectOf(step) === "replace-data" || (effectOf(step) === "pause" && step.members !== undefined);
}

function having(steps: PlanStep[], effect: Effect): PlanStep[] {
  return steps.filter((step) => effectOf(step) === effect);
}

/** A step without a member counts as one member, so that its cost is not zero. */
function membersOf({ member = "a member", members = [member] }: PlanStep): string[] {
  return members;
}

/** A member that is stopped, loses its volume and starts again in one operation counts once. */
function countMembers(steps: PlanStep[]): number {
  return new Set(steps.flatMap((step) => membersOf(step).map((member) => `${recordedPass(step)}/${member}`))).size;
}

function counted(count: number, one: string, several: string): string[] {
  return count === 0 ? [] : [`${count} ${count === 1 ? one : several}`];
}
