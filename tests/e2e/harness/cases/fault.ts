import { outages, restartsBeforeRemoval } from "../evidence/timeline";
import { assertKnown } from "../known-options";
import { type Count, causeFault, FAULT_OPTIONS, type Fault, type FaultEvidence, range } from "../operations/fault";
import { MEASURING } from "../reports/verdicts";
import type { Scenario } from "../scenario";
import { expectLeasesKept, expectWatchesWhole } from "./clients";
import { expectSettled } from "./settled";
import { notTried, type Step } from "./suite";

const FAULT_TIMEOUT_MS = 20 * 60_000;

/** Causes a fault, and tests everything that must hold during and after it. `group`: its table in the summary of the run. */
export function describeFault(group: string, step: Step, scenario: () => Scenario, fault: Fault): void {
  assertKnown(`the fault "${fault.fault}"`, fault, FAULT_OPTIONS);
  describe(`${fault.during}: ${fault.fault}`, () => {
    let seen: FaultEvidence | undefined;
    const evidence = () => {
      if (!seen) throw notTried("the fault was not caused");
      return seen;
    };

    step(
      MEASURING.fault,
      async () => {
        seen = await causeFault(scenario(), fault, group);
      },
      FAULT_TIMEOUT_MS,
    );

    test(fault.losesWrites ? "goes on writing" : "loses no acknowledged write", () => {
      if (!fault.losesWrites) expect(evidence().lost).toEqual([]);
      for (const writer of evidence().writers) expect(writer.acknowledged).toBeGreaterThan(100);
    });

    if (!fault.losesWrites) {
      test("misses and repeats no watch event, unless a recovery replaces the history", () => {
        const isRecovery = fault.stopsWrites && scenario().stack.get("etcd:rollout.recover");
        if (isRecovery) for (const watch of evidence().application.watches) expect(watch.isComplete).toBe(true);
        else expectWatchesWhole(evidence());
      });
    }

    if (!fault.stopsWrites) expectQuorumKept(scenario, fault, evidence);

    test("restarts only members that are not up to date", () => {
      expect(evidence().gap).toBeUndefined();
      const observed = restartsBeforeRemoval(evidence().pods, scenario().members);
      expectWithin(
        fault.restarts,
        observed.map(({ member }) => member),
      );
      const failed = observed.filter(({ readyAt }) => readyAt === undefined).map(({ member }) => member);
      expectWithin(fault.failedStarts ?? 0, failed);
      const ready = observed.filter(({ readyAt }) => readyAt !== undefined).map(({ member }) => member);
      if (fault.readyStarts !== undefined) expectWithin(fault.readyStarts, ready);
    });

    test("leaves no provider process behind", () => expect(evidence().survivors).toEqual([]));

    expectSettled(scenario, fault, evidence);
  });
}

function expectQuorumKept(scenario: () => Scenario, fault: Fault, evidence: () => FaultEvidence): void {
  test("fails no write of the client that retries", () => {
    const retrying = evidence().writers.find(({ name }) => name === "node");
    expect(retrying?.failures).toEqual([]);
  });

  if (!fault.losesLeases) test("loses no lease or leadership", () => expectLeasesKept(evidence()));

  if (fault.takesTwoDown) return;
  test("never has two members down at the same time", () => {
    const names = scenario().members.map(({ name }) => name);
    expect(outages(evidence().pods, names)).toEqual([]);
  });
}

/** A failure shows the members. */
function expectWithin(count: Count, members: string[]): void {
  const [least, most] = range(count);
  expect({ members, ok: members.length >= least && members.length <= most }).toEqual({ members, ok: true });
}
