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

/** The parts of two rolling restarts of three members. In all but the first, every member is ready and waits for us. */
export const WAITS = [
  "six members stop and start",
  "until the first one stops",
  "before the second member, twice",
  "before the leader, twice",
  "between the rolling restarts",
  "after the last member",
];

/** Like `phasesOf`, for `WAITS`. */
export function waitsOf(restarts: Restart[], startedAt: number, ms: number): number[] {
  if (restarts.length !== 6) throw new Error(`there were ${restarts.length} restarts instead of 6`);
  const [first, away, , last] = phasesOf(restarts, startedAt, ms) as [number, number, number, number];
  const before = (index: number): number => restarts[index]!.downAt - restarts[index - 1]!.readyAt!;
  return [away, first, before(1) + before(4), before(2) + before(5), before(3), last];
}
