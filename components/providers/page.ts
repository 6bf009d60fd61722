import { accessAfter, changeLines, type EtcdSpec } from "../../config";
import {
  type Cost,
  costLine,
  costOf,
  type Findings,
  lossWarnings,
  notesWithoutLeader,
  type PlanStep,
  type Step,
} from "../../rollout";
import type { Connection } from "./connection";
import type { EngineReport } from "./report";

/** The preview of one cluster: the plan of all its resources, and the cost. */
export interface Page extends Findings {
  cost: Cost;
}

interface TrustPart extends Findings {
  /** The last config that TrustBundle knows. */
  previous?: EtcdSpec | undefined;
  /** Whether TrustBundle has nothing to do. */
  isIdle?: boolean;
}

/** The previews of TrustBundle, by cluster. The row of Rollout shows both plans as one. */
const trust = new Map<string, TrustPart>();

/** The inputs that tell one cluster of a program from the others. */
interface Placed {
  spec: EtcdSpec;
  connection?: Connection;
}

export function placeOf({ spec, connection }: Placed): string {
  return `${connection?.kubeSystem} ${spec.namespace}/${spec.name}`;
}

export function rememberTrust(inputs: Placed, part: TrustPart): void {
  trust.set(placeOf(inputs), part);
}

export function trustOf(inputs: Placed): TrustPart | undefined {
  return inputs.spec.tls && trust.get(placeOf(inputs));
}

/** Joins the plan of TrustBundle and the plan of the rollout. */
export function pageOf(inputs: Placed, rollout: Findings): Page {
  const first = trustOf(inputs) ?? { steps: [], notes: [] };
  const steps = [...first.steps, ...rollout.steps];
  // After restarts for the trust bundle the rollout's note names the expected leader, not the present one.
  const later = first.leaderNote === undefined ? rollout.notes : notesWithoutLeader(rollout);
  const notes = [...new Set([...first.notes, ...later])];
  const warnings = [...(first.warnings ?? []), ...(rollout.warnings ?? [])];
  const leaderNote = first.leaderNote ?? rollout.leaderNote;
  const lockouts = [...(first.lockouts ?? []), ...laterLockouts(inputs, rollout)];
  return { steps, notes, warnings, lockouts, cost: costOf(steps, lockouts), ...(leaderNote && { leaderNote }) };
}

/** Those that TrustBundle has not found. It looks before an update changes anything, so its findings count. */
export function laterLockouts(inputs: Placed, { lockouts = [] }: Findings): NonNullable<Findings["lockouts"]> {
  return lockouts.filter(({ kind }) => !trustOf(inputs)?.lockouts?.some((each) => each.kind === kind));
}

/** With what the update means for who can connect. */
export function withAccess(page: Page, previous: EtcdSpec | undefined, spec: EtcdSpec): Page {
  const { notes, warnings } = accessAfter(previous, spec);
  return { ...page, notes: [...notes, ...page.notes], warnings: [...(page.warnings ?? []), ...warnings] };
}

/** Prints the warnings, loss of data and of access first. */
export function warnOf(
  report: Pick<EngineReport, "warn">,
  { steps, warnings = [], lockouts = [] }: Pick<Findings, "steps" | "warnings" | "lockouts">,
): void {
  for (const line of new Set([...lossWarnings(steps), ...lockouts.map(({ warning }) => warning), ...warnings]))
    report.warn(line);
}

/** The lines of the preview: changes of the config, plan, cost and notes. */
export function pageLines(page: Page, previous: EtcdSpec | undefined, spec: EtcdSpec): string[] {
  // Both are about the restarts, and the longest previews have no line to spare.
  const cost = [costLine(page.steps, page.lockouts), page.leaderNote].filter(Boolean).join(". ");
  const closing = [...(cost ? [cost] : []), ...notesWithoutLeader(page)];
  // The warning takes a line, so the note on who is admitted shares that of the cost.
  if (page.lockouts?.length && closing.length > 1) closing.splice(0, 2, `${closing[0]}; ${closing[1]}`);
  return [...(previous ? changeLines(previous, spec) : []), ...planLines(page.steps), ...closing];
}

/** The steps of a walk share lines. Those that touch data have a line each. */
const WALK_KINDS: string[] = [
  "template",
  "register-both",
  "register-final",
  "move-leader",
  "restart",
] satisfies Step["kind"][];

function passOf({ kind, pass }: PlanStep): string | undefined {
  return WALK_KINDS.includes(kind) ? pass : undefined;
}

/**
 * The plan as lines: one for each pass, such as `settle: restart etcd-1; move leadership from etcd-0 to etcd-1; restart
 * etcd-0`, or one for every two members if the peer URLs change. A change of the trust bundle is on the line of the step before.
 */
export function planLines(plan: PlanStep[]): string[] {
  const registering = new Set(
    plan.filter(({ kind }) => kind === "register-both" || kind === "register-final").map(passOf),
  );
  const lines: PlanStep[][] = [];
  for (const step of plan) {
    const line = lines.at(-1);
    if (line && goesOn(line, step, registering)) line.push(step);
    else lines.push([step]);
  }
  return lines.map((line) => line.map((step, index) => (index === 0 ? step.text : withoutLabel(step))).join("; "));
}

function withoutLabel({ text, pass }: PlanStep): string {
  return pass === undefined ? text : text.slice(`${pass}: `.length);
}

/** Whether the step belongs on the line of the steps before it. */
function goesOn(line: PlanStep[], step: PlanStep, registering: Set<string | undefined>): boolean {
  const [pass, lastPass] = [step, line.at(-1)!].map(passOf);
  if (pass === undefined || pass !== lastPass) return step.kind === "trust-bundle" && lastPass === undefined;
  const restarted = line.filter(({ kind }) => kind === "restart")[1]?.member;
  return !registering.has(pass) || !restarted || (step.kind === "register-final" && step.member === restarted);
}

/** The duration of the last operation, as an estimate for the next one; undefined if it had no restarts. */
export function lastRun({ restarts, durationMs, operation, completedAt }: LastRun): string | undefined {
  if (!restarts?.length || durationMs === undefined || completedAt === undefined) return undefined;
  const seconds = Math.round(durationMs / 1000);
  return `the last operation (${operation}, ${completedAt.slice(0, 10)}) took ${seconds} s for ${restarts.length} restarts`;
}

export interface LastRun {
  operation?: string;
  restarts?: unknown[];
  durationMs?: number;
  completedAt?: string;
}
