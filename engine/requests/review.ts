import { describeProblem, type RuleAndFix, terms, withoutToken } from "../../config";
import type { PlanStep } from "../plan";
import { type Entry, entryFor, type Ledger } from "./ledger";
import { anew, type Request, requestProblem, requestText, unused } from "./request";

export interface RequestProblem extends RuleAndFix {
  /** Whether the request names the wrong member, so that asking again cannot help. The fix says what to name instead. */
  isWrongMember?: true;
}

/** An operation's evaluation of a request. */
export interface Case<Problem extends RequestProblem = RequestProblem> {
  /** Whether an interrupted update has begun to run it. */
  isBegun: boolean;
  /** Whether the cluster has the fault that the request is meant to fix. */
  isCalledFor: boolean;
  /** The member that the cluster's state points to, if the request names another one. */
  meant?: string | undefined;
  /** Why it cannot run now. */
  problem(): Promise<Problem | undefined>;
}

export interface RequestDecision {
  isDue: boolean;
  /** The entry for the ledger, if this update declines the request. */
  declined?: Entry;
  warning?: string | undefined;
}

const FINAL = "No later update acts on this value";

function ofUnknownAge(): RequestProblem {
  return {
    rule: `${terms().state} is newer than the cluster, so the value may be an old one, or copied from another config`,
    fix: "Check that it is meant for this cluster",
  };
}

/**
 * Decides whether a request is due. A request that cannot run is declined, not refused: a refusal records nothing, so a
 * scheduled update would run the request as soon as the problem is gone. `hasState`: whether the previous config is
 * known.
 */
export async function judge(
  request: Request,
  found: Case,
  ledger: Ledger,
  hasState: boolean,
): Promise<RequestDecision> {
  if (found.isBegun) return { isDue: true };
  const entry = entryFor(ledger, request);
  if (entry) return { isDue: false, warning: usedWarning(entry, ledger, found) };
  const isMeant = hasState || found.isCalledFor || followsAdvice(request, ledger);
  const problem = isMeant ? await found.problem() : ofUnknownAge();
  if (!problem) return { isDue: true };
  const reason = `${problem.rule}. ${problem.fix}`;
  const warning = problem.isWrongMember
    ? notCarriedOut(request, reason, FINAL)
    : skipWarning(request, ledger, reason, found.meant);
  return { isDue: false, declined: { ...request, declined: problem.rule }, warning };
}

/** Whether this is the new value suggested by the warning about a declined request. */
function followsAdvice({ kind, value }: Request, { entries }: Ledger): boolean {
  const last = entries.findLast((entry) => entry.kind === kind);
  return last?.declined !== undefined && withoutToken(last.value) === withoutToken(value);
}

/** Undefined for a value that has simply stayed in the config since it was run. */
export function usedWarning(entry: Entry, ledger: Ledger, found?: Case): string | undefined {
  const isQuiet = entry.declined === undefined && !entry.withdrawn && !found?.isCalledFor;
  return isQuiet ? undefined : skipWarning(entry, ledger, usedReason(entry), found?.meant);
}

function usedReason({ declined }: Entry): string {
  return declined === undefined
    ? "this value was used before, and each value works only once"
    : `a previous update declined this value (the reason was: ${declined.replace("called off", "cancelled")})`;
}

/** Explains why a request is skipped, and what to write instead. */
export function skipWarning(request: Request, ledger: Ledger, reason: string, meant?: string): string {
  const { entries } = ledger;
  const next = meant === undefined ? anew(request, entries) : unused({ kind: request.kind, value: meant }, entries);
  const purpose = meant === undefined ? repetition(entryFor(ledger, request)) : "if you mean the broken member";
  // Only the user knows whether the name was mistyped, or the snapshot is not there yet.
  const other = request.kind === "restore" ? "name another snapshot, " : "";
  return notCarriedOut(request, reason, `${FINAL}: ${other}remove the setting, or write ${next.value} ${purpose}`);
}

/** After a revert, the config has a value that has succeeded, and nobody should take its repetition for a repair. */
function repetition(entry: Entry | undefined): string {
  if (!entry || entry.declined !== undefined) return "to retry";
  return entry.kind === "restore" ? "to replace the current data with this snapshot" : "to do it again";
}

function notCarriedOut(request: Request, reason: string, fix: string): string {
  return describeProblem(requestProblem(request, { rule: `is skipped: ${reason}`, fix }));
}

export function declineStep(request: Request): PlanStep {
  return { kind: "decline", request: requestText(request) };
}
