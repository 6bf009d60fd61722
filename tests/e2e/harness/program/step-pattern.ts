import { types } from "node:util";
import type { PlanStep, Purpose } from "../../../../engine/plan";

/** Some fields of a step, at any depth. A regular expression stands for a string, and a list for one with at least these items. */
export type StepPattern = { kind?: PlanStep["kind"]; during?: PlanStep["during"]; [field: string]: unknown };

export function fits(value: unknown, pattern: unknown): boolean {
  if (types.isRegExp(pattern)) return typeof value === "string" && pattern.test(value);
  if (Array.isArray(pattern))
    return Array.isArray(value) && pattern.every((wanted) => value.some((item) => fits(item, wanted)));
  if (typeof pattern !== "object" || pattern === null) return value === pattern;
  const fields = value as Record<string, unknown> | undefined;
  return Object.entries(pattern).every(([name, wanted]) => fits(fields?.[name], wanted));
}

/** A rolling restart with this purpose. `count`: its number within the update. Default: any. */
export function restartFor(kind: Purpose["kind"], count?: number): StepPattern {
  return { during: "rolling-restart", purposes: [{ kind }], ...(count && { count }) };
}

/** The rolling restarts of a CA rotation. */
export const CA_RESTARTS: StepPattern[] = [restartFor("trust-new-ca", 1), restartFor("drop-old-ca")];
