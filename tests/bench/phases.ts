import type { Restart } from "../e2e/harness/evidence/timeline";
import { sum } from "./harm";

export const PHASES = [
  "until the first member stops",
  "members stop and start",
  "between members",
  "after the last one",
];

/** Divides the time of a command into `PHASES`, by what a watch on the pods has seen. Empty without restarts. */
export function phasesOf(restarts: Restart[], startedAt: number, ms: number): number[] {
  if (restarts.length === 0) return [];
  const end = startedAt + ms;
  const spans = restarts.map(({ downAt, readyAt = end }) => ({ from: downAt, to: Math.min(readyAt, end) }));
  const [first, last] = [spans[0]!.from, spans.at(-1)!.to];
  const away = sum(spans.map(({ from, to }) => to - from));
  return [first - startedAt, away, last - first - away, end - last];
}
