import { DROPPED_PER_MOVE } from "../../e2e/harness/cases/clients";
import type { Sample } from "../stack";
import { type Count, median, seconds, type TimeRow } from "./results";

/** Commands that ran in turns. */
type Turns<Side extends string> = Record<Side | "ours", Sample>[];

export const medianMs = (samples: { ms: number }[]): number => median(samples.map(({ ms }) => ms));
const side = <K extends string>(turns: Record<K, Sample>[], key: K): Sample[] => turns.map((turn) => turn[key]);
const noDiff = (samples: Sample[]): Count => ["false diffs", samples.filter((each) => each.falseDiff).length, 0];

function measured(what: string, samples: Sample[], ...counts: Count[]): TimeRow {
  const connections = Math.max(...samples.map((each) => each.connections));
  return { what, samplesMs: samples.map(({ ms }) => ms), connections, counts };
}

function within(factor: number, name: string, samples: Sample[]): Pick<TimeRow, "reference" | "goal"> {
  const ms = medianMs(samples);
  return { reference: { name, ms }, goal: { text: `${factor} x`, limitMs: factor * ms } };
}

export function previewRows(roundTripMs: number, turns: Turns<"floor" | "dynamic">): TimeRow[] {
  const ours = side(turns, "ours");
  const row = measured(`preview, ${roundTripMs} ms`, ours, noDiff(ours));
  if (roundTripMs > 0) row.counts.push(["connections", row.connections, 15]);
  const reference = { name: "dynamic floor", ms: medianMs(side(turns, "dynamic")) };
  return [
    { ...row, ...within(roundTripMs > 0 ? 3 : 2, "floor", side(turns, "floor")) },
    { ...measured(`${row.what}, second reference`, ours), reference },
  ];
}

export function nearChangeRow(
  title: string,
  ours: Sample[],
  { passes, passMs, floorMs }: Record<"passes" | "passMs" | "floorMs", number>,
): TimeRow {
  return {
    ...measured(`${title}, 0 ms`, ours),
    reference: { name: `${passes} plain passes`, ms: passes * passMs },
    goal: { text: `1.25 x + floor of ${seconds(floorMs)}`, limitMs: 1.25 * passes * passMs + floorMs },
  };
}

export function farChangeRow(title: string, ours: Sample[], near: Sample[]): TimeRow {
  return { ...measured(`${title}, 100 ms`, ours), ...within(1.5, "at 0 ms", near) };
}

export function safeWritesRow(title: string, ours: Sample, lost: number, failed: number): TimeRow {
  return measured(`${title}, 300 ms`, [ours], ["lost writes", lost, 0], ["failed writes", failed, 0]);
}

export function rotateRow(turns: Turns<"idle">, restarted: number): TimeRow {
  const ms = medianMs(side(turns, "idle"));
  return {
    ...measured("rotate, 0 ms", side(turns, "ours"), ["restarted members", restarted, 0]),
    reference: { name: "update without changes", ms },
    goal: { text: "2 s more", limitMs: ms + 2000 },
  };
}

/** A rolling restart, and what a client of the Service has noticed. */
export type ServedPass = Sample & { longestMs: number; lost: number; failed: number; dropped: number };

export function cachedPassRow(cacheSeconds: number, ours: ServedPass[], uncached: Sample[]): TimeRow {
  const total = (key: "lost" | "failed" | "dropped"): number => ours.reduce((all, each) => all + each[key], 0);
  const row = measured(
    `rolling restart, DNS cache of ${cacheSeconds} s`,
    ours,
    ["longest request in ms", Math.round(Math.max(...ours.map(({ longestMs }) => longestMs))), 250],
    ["lost writes", total("lost"), 0],
    ["failed writes", total("failed"), 0],
    ["dropped when the leadership moved", total("dropped"), DROPPED_PER_MOVE * ours.length],
  );
  if (cacheSeconds === 0) return row;
  const ms = medianMs(uncached);
  return {
    ...row,
    reference: { name: "no cache", ms },
    goal: { text: "one TTL more", limitMs: ms + 1000 * cacheSeconds },
  };
}

export function tenRow(turns: Turns<"one">): TimeRow {
  const ours = side(turns, "ours");
  return {
    ...measured("preview of 10 clusters, 0 ms", ours, noDiff(ours)),
    ...within(3, "one cluster", side(turns, "one")),
  };
}

export function fiftyRow(ours: Sample[], ten: Sample[], peakMiB: number): TimeRow {
  return {
    ...measured("preview of 50 clusters, 0 ms", ours, noDiff(ours), ["memory in MiB", peakMiB, 1023]),
    ...within(5, "10 such clusters", ten),
  };
}
