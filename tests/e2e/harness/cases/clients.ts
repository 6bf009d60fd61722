import { explainFailures } from "../load/dropped-writes";
import type { Change, Evidence } from "../operations/change";
import type { Observed } from "../operations/under-load";
import type { Scenario } from "../scenario";

/**
 * How many writes of the client without retries one move of leadership may cost: the writes of 50 ms at 40 a second.
 * See `explainFailures`.
 */
export const DROPPED_PER_MOVE = 2;

export function expectLeasesKept({ application }: Pick<Observed, "application">): void {
  expect([...application.lostLeases, ...application.lostLeaderships]).toEqual([]);
}

export function expectWatchesWhole({ application: { watches } }: Pick<Observed, "application">): void {
  expect(watches).not.toEqual([]);
  for (const watch of watches) {
    expect(watch).toEqual({ ...watch, missed: [], repeated: [], isComplete: true });
    expect(watch.events).toBeGreaterThan(0);
  }
}

/** Expects that no lease, leadership or watch event was lost. */
export function expectApplicationUnharmed(seen: Pick<Observed, "application">): void {
  expectLeasesKept(seen);
  expectWatchesWhole(seen);
}

/** Expects that neither the writers nor the application noticed anything. */
export function expectNoFailures(seen: Observed): void {
  expectNoFailedWrites(seen);
  expectApplicationUnharmed(seen);
}

/**
 * Expects that the clients failed no write, apart from those that a move of leadership drops: the client with retries must
 * not lose any.
 */
function expectNoFailedWrites({ writers, leaderships }: Pick<Observed, "writers" | "leaderships">): void {
  const elections = leaderships.slice(1);
  for (const writer of writers) {
    const { dropped, unexplained } = explainFailures(writer.failures, elections);
    expect({ writer: writer.name, unexplained }).toEqual({ writer: writer.name, unexplained: [] });
    const allowed = writer.name === "go" ? elections.length * DROPPED_PER_MOVE : 0;
    expect({ writer: writer.name, ok: dropped.length <= allowed, dropped }).toMatchObject({ ok: true });
  }
}

/** Tests what the clients noticed. */
export function expectClients(scenario: () => Scenario, change: Change, evidence: () => Evidence): void {
  const switches = change.from !== change.to;

  const allowed = `at most ${DROPPED_PER_MOVE} per leadership transfer without them (any number with one member)`;
  test(`fails no write with retries, and ${allowed}${switches ? "; both writers switch schemes" : ""}`, () => {
    const { writers, leaderships, startedAt } = evidence();
    if (switches) for (const writer of writers) expect(writer.switchedAt).toBeGreaterThan(startedAt);
    // A client without retries cannot outlast the restart of a single member.
    const isAlone = scenario().members.length === 1;
    expectNoFailedWrites({ writers: writers.filter(({ name }) => !isAlone || name !== "go"), leaderships });
  });

  test("loses no acknowledged write", () => {
    expect(evidence().lost).toEqual([]);
    for (const writer of evidence().writers) expect(writer.acknowledged).toBeGreaterThan(100);
  });

  test("loses no watch event, and no lease or leadership unless a restart takes the quorum", () => {
    if (scenario().members.length > 2 || change.passes === 0) expectLeasesKept(evidence());
    expectWatchesWhole(evidence());
  });

  if (switches) return;
  test("causes no TLS error for clients that use the trust bundle and the Secret of the client certificate", () => {
    for (const { name, tlsErrors } of evidence().writers) expect({ name, tlsErrors }).toEqual({ name, tlsErrors: [] });
    if (!change.renewed?.includes("client")) return;
    for (const { name, reloads } of evidence().writers) expect({ name, ok: reloads > 0 }).toEqual({ name, ok: true });
  });
}
