import type { Restart } from "../e2e/harness/evidence/timeline";
import type { ProfileRow } from "./report/results";

/** Divides the time of a command by what the pods did. */
export function profileRow(what: string, { ms, endedAt }: { ms: number; endedAt: number }, all: Restart[]): ProfileRow {
  const first = all[0]?.downAt ?? endedAt;
  const last = all.at(-1)?.readyAt ?? endedAt;
  const restarting = all.reduce((total, { downAt, readyAt = endedAt }) => total + readyAt - downAt, 0);
  return { what, phasesMs: [first - (endedAt - ms), restarting, last - first - restarting, endedAt - last] };
}
