import { describeOnCluster, onScenario, type Scenario } from "./harness";
import { DROPPED_PER_MOVE, expectApplicationUnharmed } from "./harness/cases/clients";
import { recordedBetween, recordsIn } from "./harness/evidence/record";
import { explainFailures } from "./harness/load/dropped-writes";
import { etcdctl } from "./harness/load/etcdctl";
import { overwrite } from "./harness/load/overwrite";
import { reportUpdate, underLoad } from "./harness/operations/under-load";
import { plannedRecord } from "./harness/program/step-log";

const MIB = 1024 ** 2;
const MINUTES = 60_000;

/** While a member is defragmented it answers nobody, so clients without retries lose the requests that it has. */
const DROPPED_PER_DEFRAGMENTATION = 2;

describeOnCluster("the databases of three members are defragmented", () => {
  const { step, current } = onScenario({ name: "upkeep", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.stack.set({ "etcd:settings.quota": "32Mi" });
    await scenario.addTls();
  });

  step("created with TLS and a small quota", () => current().stack.up({ skipPreview: true }));

  step(
    "while clients write: as the preview says, one at a time, without restarts and without a lost write",
    async () => {
      const scenario = current();
      const { stack, kube, namespace } = scenario;
      expect(await overwrite(scenario, 12)).toBe(false);
      const before = { records: recordsIn(await stack.exportState()), pods: await kube.identities(namespace) };
      const sizes = await databaseSizes(scenario);
      await stack.set({ "etcd:maintenance.defragment": "first", "etcd:maintenance.keepRevisions": "0" });
      const planned = plannedRecord(await stack.preview());
      expect(planned[0]).toBe("maintenance: compact the whole history");
      expect(planned.filter((line) => /^maintenance: defragment etcd-\d$/.test(line))).toHaveLength(3);
      const seen = await underLoad(scenario, "defragment", { from: "https", to: "https" }, async () => {
        const { stdout } = await stack.up({ skipPreview: true });
        return {
          printed: stdout,
          recorded: recordedBetween(before.records, recordsIn(await stack.exportState())),
        };
      });
      reportUpdate(scenario, "defragment", seen);
      expect(seen.recorded.steps.filter(isOrdered)).toEqual(planned.filter(isOrdered));
      expect([...seen.recorded.steps].filter(isNoMove).sort()).toEqual(planned.filter(isNoMove).sort());
      expect(seen.recorded.restarts).toEqual([]);
      expect(seen.printed).toMatch(/maintenance: defragment etcd-\d: database [\d.]+ MiB -> [\d.]+ [KM]iB/);
      expect(await kube.identities(namespace)).toEqual(before.pods);
      const after = await databaseSizes(scenario);
      expect(after).toHaveLength(3);
      for (const [index, size] of after.entries()) expect(size).toBeLessThan(sizes[index]! - 8 * MIB);
      expect(seen.lost).toEqual([]);
      expectApplicationUnharmed(seen);
      const elections = seen.leaderships.slice(1);
      for (const writer of seen.writers) {
        const { dropped, unexplained } = explainFailures(writer.failures, elections);
        const failed = dropped.length + unexplained.length;
        const allowed = elections.length * DROPPED_PER_MOVE + 3 * DROPPED_PER_DEFRAGMENTATION;
        expect(failed).toBeLessThanOrEqual(writer.name === "go" ? allowed : 0);
      }
      await stack.preview({ expectNoChanges: true });
    },
    15 * MINUTES,
  );

  step(
    "a full database: other updates are refused, and a defragmentation makes it accept writes again",
    async () => {
      const scenario = current();
      const { stack } = scenario;
      expect(await overwrite(scenario, 60)).toBe(true);
      await stack.set({ "etcd:rollout.restart": "full" });
      const refused = await stack.previewRefused();
      expect(refused).toContain("the NOSPACE alarm is raised");
      expect(refused).toContain("Set etcd:maintenance.defragment to a new value");
      await stack.unset("etcd:rollout.restart");
      await stack.set({ "etcd:maintenance.defragment": "second" });
      const planned = plannedRecord(await stack.preview());
      expect(planned.at(-1)).toBe("maintenance: disarm the alarm NOSPACE");
      await stack.up({ skipPreview: true });
      expect(await etcdctl(scenario, "https", "alarm", "list")).toBe("");
      expect(await overwrite(scenario, 1)).toBe(false);
      await stack.preview({ expectNoChanges: true });
    },
    15 * MINUTES,
  );

  step(
    "a database that is full of history: the scheduled update tries one member, and says what to do",
    async () => {
      const scenario = current();
      await scenario.stack.set({ "etcd:maintenance.defragmentAbove.freePercent": "50" });
      await scenario.stack.up({ skipPreview: true });
      await fillWithHistory(scenario);
      const said = await scenario.stack.upRefused({ skipPreview: false });
      expect(said).toMatch(/NOSPACE alarm stays.*etcd:maintenance.defragment .*etcd:settings.quota/);
      expect(new Set(said.match(/defragment etcd-\d: database/g)).size).toBe(1);
      expect(await etcdctl(scenario, "https", "alarm", "list")).toContain("NOSPACE");
    },
    15 * MINUTES,
  );

  step(
    "after a compaction whose free space the members do not report, the scheduled update ends the alarm",
    async () => {
      const scenario = current();
      const status = await etcdctl(scenario, "https", "endpoint", "status", "--write-out=fields");
      await etcdctl(scenario, "https", "compact", "--physical", /^"Revision" : (\d+)$/m.exec(status)![1]!);
      const planned = plannedRecord(await scenario.stack.preview());
      // Only the member that was called commits again. The others count the freed pages as in use.
      expect(Math.max(...(await databaseSizes(scenario, "DBSizeInUse")))).toBeGreaterThan(29 * MIB);
      expect(planned.at(-1)).toBe("maintenance: disarm the alarm NOSPACE");
      const before = recordsIn(await scenario.stack.exportState());
      await scenario.stack.up();
      const { steps } = recordedBetween(before, recordsIn(await scenario.stack.exportState()));
      expect(steps.filter(isNoMove).sort()).toEqual(planned.filter(isNoMove).sort());
      expect(await etcdctl(scenario, "https", "alarm", "list")).toBe("");
      expect(await overwrite(scenario, 1)).toBe(false);
      await scenario.stack.preview({ expectNoChanges: true });
    },
    15 * MINUTES,
  );
});

/** etcd raises the alarm for the size of the file, of which a fifth can be free. So repeat until the history needs the quota. */
async function fillWithHistory(scenario: Scenario): Promise<void> {
  for (let round = 0; round < 10; round++) {
    expect(await overwrite(scenario, 60)).toBe(true);
    await etcdctl(scenario, "https", "defrag");
    if (Math.min(...(await databaseSizes(scenario))) > 29 * MIB) return;
    await etcdctl(scenario, "https", "alarm", "disarm");
  }
  throw new Error("the history does not fill the quota");
}

/** Steps whose place does not depend on which member leads. */
const isOrdered = (line: string) => !/move leadership|defragment etcd-/.test(line);

const isNoMove = (line: string) => !line.includes("move leadership");

/** Sizes of the database files, or of the pages in use, by member, in bytes. */
async function databaseSizes(scenario: Scenario, field = "DBSize"): Promise<number[]> {
  const output = await etcdctl(scenario, "https", "endpoint", "status", "--write-out=fields");
  return [...output.matchAll(new RegExp(`^"${field}" : (\\d+)$`, "gm"))].map(([, size]) => Number(size));
}
