import type { TimedStep } from "../../../components/state/outputs";
import { DROPPED_PER_MOVE } from "../../e2e/harness/cases/clients";
import { TWO_PLAIN_RESTARTS, withoutClients } from "../changes";
import { sum } from "../harm";
import { MANY_NODES, USERS_ROUND_TRIP_MS } from "../settings";
import type { Sample } from "../stack";
import { type Count, type LoadFigures, type Losses, median, type TimeRow } from "./results";

/** Commands that ran in turns. */
type Turns<Side extends string> = Record<Side | "ours", Sample>[];

export const medianMs = (samples: { ms: number }[]): number => median(samples.map(({ ms }) => ms));
const side = <K extends string>(turns: Record<K, Sample>[], key: K): Sample[] => turns.map((turn) => turn[key]);
const noDiff = (samples: Sample[]): Count => ["false diffs", samples.filter((each) => each.falseDiff).length, 0];

export function measured(what: string, samples: { ms: number }[], ...counts: Count[]): TimeRow {
  return { what, samplesMs: samples.map(({ ms }) => ms), counts };
}

function within(factor: number, name: string, samples: { ms: number }[]): Pick<TimeRow, "reference" | "limitMs"> {
  const ms = medianMs(samples);
  return { reference: { name, ms }, limitMs: factor * ms };
}

export function previewRow(roundTripMs: number, turns: Turns<"floor">): TimeRow {
  const ours = side(turns, "ours");
  const row = measured(`preview, ${roundTripMs} ms`, ours, noDiff(ours));
  if (roundTripMs > 0) row.counts.push(["connections", Math.max(...ours.map((each) => each.connections)), 15]);
  return { ...row, ...within(roundTripMs > 0 ? 3 : 2, "a program with seven ConfigMaps", side(turns, "floor")) };
}

function totalLosses(samples: Losses[]): Losses {
  const total = (key: keyof Losses): number => sum(samples.map((sample) => sample[key]));
  return {
    lostLeases: total("lostLeases"),
    lostLeaderships: total("lostLeaderships"),
    missedEvents: total("missedEvents"),
  };
}

function noLosses({ lostLeases, lostLeaderships, missedEvents }: Losses): Count[] {
  return [
    ["lost leases", lostLeases, 0],
    ["lost leaderships", lostLeaderships, 0],
    ["missed watch events", missedEvents, 0],
  ];
}

/** What holds under every load. */
function unharmed(load: Required<LoadFigures>): Count[] {
  return [["lost writes", load.lost, 0], ["failed writes", load.failedRetrying, 0], ...noLosses(load)];
}

/** One run while clients write. */
export type Loaded = Required<LoadFigures> & { ms: number; phases?: number[] };

export function loadedRow(title: string, samples: Loaded[]): TimeRow & { load: Required<LoadFigures> } {
  const all = (key: keyof LoadFigures): number[] => samples.map((sample) => sample[key]);
  const load = {
    restarts: Math.max(...all("restarts")),
    writes: sum(all("writes")),
    failedOnce: sum(all("failedOnce")),
    failedRetrying: sum(all("failedRetrying")),
    longestMs: Math.max(...all("longestMs")),
    lost: sum(all("lost")),
    failedApart: sum(all("failedApart")),
    ...totalLosses(samples),
  };
  return { ...measured(title, samples), load, phases: medianPhases(samples) };
}

export function changeRow(title: string, samples: Loaded[]): TimeRow {
  const row = loadedRow(title, samples);
  row.counts.push(...unharmed(row.load), ["longest request in ms", Math.round(row.load.longestMs), 250]);
  return row;
}

export function cachedChangeRow(title: string, samples: Loaded[], uncached: Loaded[]): TimeRow {
  return { ...changeRow(title, samples), ...within(1.1, "no cache", uncached) };
}

export function busyRow(title: string, samples: Loaded[], plain: Loaded[]): TimeRow {
  const row = loadedRow(title, samples);
  row.counts.push(...unharmed(row.load), ["failed writes apart from a handover", row.load.failedApart, 0]);
  return { ...row, ...within(1.3, "the ordinary rolling update", plain) };
}

/** One run of two rolling restarts, divided into `WAITS`. */
export interface Timed {
  ms: number;
  phases: number[];
}

export function waitsRow(title: string, samples: Timed[]): TimeRow {
  return { ...measured(title, samples), phases: medianPhases(samples) };
}

export function quietChangeRow(title: string, roundTripMs: number, ours: Timed[], plain: Timed[]): TimeRow {
  return {
    ...waitsRow(withoutClients(title, roundTripMs), ours),
    ...within(roundTripMs === 0 ? 1.3 : 1.6, TWO_PLAIN_RESTARTS, plain),
  };
}

function medianPhases(samples: { phases?: number[] }[]): number[] | undefined {
  return samples[0]?.phases?.map((_, index) => median(samples.map((sample) => sample.phases![index]!)));
}

export function commandRow(title: string, ours: { ms: number }[], passes: number, ordinary: { ms: number }[]): TimeRow {
  const name = passes === 1 ? "an ordinary rolling update" : `${passes} ordinary rolling updates`;
  return {
    ...measured(title, ours),
    ...within(
      1.3,
      name,
      ordinary.map(({ ms }) => ({ ms: passes * ms })),
    ),
  };
}

export const LEAK = "leaked key: ";

export function leakRow(remedy: string, ours: { ms: number }[], rotations: { ms: number }[]): TimeRow {
  return { ...measured(LEAK + remedy, ours), ...within(0.5, "a CA rotation", rotations) };
}

export function safeWritesRow(title: string, ours: Sample & Losses, lost: number, failed: number): TimeRow {
  return measured(
    `${title}, 300 ms`,
    [ours],
    ["lost writes", lost, 0],
    ["failed writes", failed, 0],
    ...noLosses(ours),
  );
}

export function rotateRow(turns: Turns<"idle">, restarted: number): TimeRow {
  const ms = medianMs(side(turns, "idle"));
  return {
    ...measured("rotate certificates without clients, 0 ms", side(turns, "ours"), ["restarted members", restarted, 0]),
    reference: { name: "update without changes", ms },
    limitMs: ms + 2000,
  };
}

const ROTATION_STEPS = {
  "1: the issuer signs a test certificate": /^ask /,
  "2: cert-manager reissues three certificates": /^reissue /,
  "3: the members serve them": /^wait until every member serves /,
};

/** Where the time of a rotation goes. */
export function rotateStepRows(runs: TimedStep[][]): TimeRow[] {
  return Object.entries(ROTATION_STEPS).map(([title, pattern]) => {
    const samples = runs.map((steps) => {
      const found = steps.filter(({ step }) => pattern.test(step));
      if (found.length === 0) throw new Error(`a rotation has no step ${pattern}: ${JSON.stringify(steps)}`);
      return { ms: sum(found.map(({ durationMs }) => durationMs)) };
    });
    return measured(`rotation, step ${title}`, samples);
  });
}

/** A rolling restart, and what a client of the Service has noticed. */
export type ServedPass = Sample & Losses & { longestMs: number; lost: number; failed: number; dropped: number };

export function cachedPassRow(cacheSeconds: number, ours: ServedPass[], uncached: Sample[]): TimeRow {
  const total = (key: "lost" | "failed" | "dropped"): number => ours.reduce((all, each) => all + each[key], 0);
  const row = measured(
    `rolling restart, DNS cache of ${cacheSeconds} s`,
    ours,
    ["longest request in ms", Math.round(Math.max(...ours.map(({ longestMs }) => longestMs))), 250],
    ["lost writes", total("lost"), 0],
    ["failed writes", total("failed"), 0],
    ["writes dropped when the leadership moved", total("dropped"), DROPPED_PER_MOVE * ours.length],
    ...noLosses(totalLosses(ours)),
  );
  if (cacheSeconds === 0) return row;
  const ms = medianMs(uncached);
  return {
    ...row,
    reference: { name: "no cache", ms },
    limitMs: ms + 1000 * cacheSeconds,
  };
}

export function tenRow(turns: Turns<"one">): TimeRow {
  const ours = side(turns, "ours");
  return {
    ...measured("preview of 10 clusters, 0 ms", ours, noDiff(ours)),
    ...within(3, "one cluster", side(turns, "one")),
  };
}

export function nodesRow(ours: Sample[], few: Sample[]): TimeRow {
  return {
    ...measured(`preview among ${MANY_NODES} nodes, ${USERS_ROUND_TRIP_MS} ms`, ours, noDiff(ours)),
    ...within(1.5, "three nodes", few),
  };
}

export function fiftyRow(ours: Sample[], ten: Sample[], peakMiB: number): TimeRow {
  return {
    ...measured("preview of 50 clusters, 0 ms", ours, noDiff(ours), ["memory in MiB", peakMiB, 1023]),
    ...within(5, "10 such clusters", ten),
  };
}
