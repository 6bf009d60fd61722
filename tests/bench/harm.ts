import type { Observed } from "../e2e/harness/operations/under-load";
import type { Harm, Losses } from "./report/results";
import { HANDOVER_MS } from "./settings";

export const sum = (values: number[]): number => values.reduce((a, b) => a + b, 0);

export function harmOf(seen: Pick<Observed, "writers" | "application">): Required<Harm> {
  const { writers } = seen;
  const failed = (retries: boolean): number =>
    sum(writers.filter(({ name }) => (name === "node") === retries).map((each) => each.failed));
  return {
    writes: sum(writers.map((each) => each.acknowledged + each.failed)),
    failedOnce: failed(false),
    failedRetrying: failed(true),
    longestMs: Math.max(...writers.map((each) => each.longestMs)),
    ...lossesOf(seen),
  };
}

export function lossesOf({ application }: Pick<Observed, "application">): Losses {
  const { lostLeases, lostLeaderships, watches } = application;
  // A watch that is cut off until the end cannot know what it has missed, and counts once.
  const wrong = watches.map(
    ({ missed, repeated, isComplete }) => missed.length + repeated.length + (isComplete ? 0 : 1),
  );
  return { lostLeases: lostLeases.length, lostLeaderships: lostLeaderships.length, missedEvents: sum(wrong) };
}

/** How many failed writes began more than `HANDOVER_MS` from the first sight of each new leader. */
export function failedApart({ writers, leaderships }: Pick<Observed, "writers" | "leaderships">): number {
  const handovers = leaderships.slice(1);
  const failures = writers.flatMap((writer) => writer.failures);
  return failures.filter(({ at }) => handovers.every((handover) => Math.abs(at - handover.at) > HANDOVER_MS)).length;
}
