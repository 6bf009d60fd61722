import { accessAfter, type EtcdSpec } from "../../config";
import { type Cost, costOf, type Findings, lossWarnings, notesWithoutLeader, type Timeline } from "../../rollout";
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

/** With the warnings about who can connect. */
export function withAccess(page: Page, previous: EtcdSpec | undefined, spec: EtcdSpec): Page {
  const { warnings } = accessAfter(previous, spec);
  return { ...page, warnings: [...(page.warnings ?? []), ...warnings] };
}

/** Prints the warnings, loss of data and of access first. */
export function warnOf(
  report: Pick<EngineReport, "warn">,
  { steps, warnings = [], lockouts = [] }: Pick<Findings, "steps" | "warnings" | "lockouts">,
): void {
  for (const line of new Set([
    ...lossWarnings(steps),
    ...lockouts.flatMap(({ warning }) => warning ?? []),
    ...warnings,
  ]))
    report.warn(line);
}

/** The duration of the last operation, as an estimate for the next one; undefined if it had no restarts. */
export function lastRun({ operation, completedAt, __timeline, ...own }: LastRun): string | undefined {
  // Only the timeline has the rolling restart of TrustBundle. Records of earlier releases may lack it.
  const steps = __timeline?.steps ?? [];
  const restarts = Math.max(steps.filter(({ restart }) => restart).length, own.restarts?.length ?? 0);
  if (restarts === 0 || own.durationMs === undefined || completedAt === undefined) return undefined;
  const wholeMs = steps[0] ? Date.parse(completedAt) - Date.parse(steps[0].startedAt) : own.durationMs;
  const seconds = Math.round(wholeMs / 1000);
  const kind = operation === "template" ? "restart" : operation;
  return `the last operation (${kind}, ${completedAt.slice(0, 10)}) took ${seconds} s for ${restarts} restart${restarts > 1 ? "s" : ""}`;
}

export interface LastRun {
  operation?: string;
  restarts?: unknown[];
  durationMs?: number;
  completedAt?: string;
  __timeline?: Timeline;
}
