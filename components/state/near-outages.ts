import type { NearOutages } from "./outputs";

/** The output that makes the program fail, so that a scheduled update alerts someone. A string is `ETCD_OUTAGE_NEAR`. */
export function nearOutagesOutput(
  found: (string | { code: NonNullable<NearOutages["codes"]>[number]; text: string })[],
  at: number,
): NearOutages | undefined {
  const outages = found.map((each) => (typeof each === "string" ? { code: NEAR, text: each } : each));
  if (outages.length === 0) return undefined;
  const codes = outages.map(({ code }) => code);
  return { at, lines: outages.map(({ text }) => text), ...(codes.some((code) => code !== NEAR) && { codes }) };
}

const NEAR = "ETCD_OUTAGE_NEAR" as const;
