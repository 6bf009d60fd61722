import type { EtcdSpec } from "../../../../config";
import { checkPrerequisites } from "../../../../engine/checks";
import { Cluster } from "../../../../engine/cluster";
import { plainSpec, Scenario } from "../../../simulation/world";
import { preview, refresh } from "../../../simulation/world/program";

const HOUR = 3_600_000;

const spec = plainSpec(3, { backup: { schedule: "0 3 * * *" } });

/** A running cluster whose CronJob was created a week ago. `ageHours`: of the last good snapshot. */
async function withCronJob(ageHours?: number): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  const ago = (hours: number) => new Date(scenario.world.now() - hours * HOUR).toISOString();
  const metadata = { name: "db", creationTimestamp: ago(7 * 24) };
  const status = ageHours === undefined ? {} : { lastSuccessfulTime: ago(ageHours) };
  scenario.world.surroundings.set("CronJob/db", { apiVersion: "batch/v1", kind: "CronJob", metadata, status });
  return scenario;
}

/** What a preview says about snapshots. */
async function notesOf(scenario: Scenario, wanted: EtcdSpec): Promise<string[]> {
  const { notes } = await scenario.faults.run((ports) => preview(ports, wanted, scenario.state));
  return notes.filter((note) => note.includes("snapshot"));
}

describe("a preview", () => {
  test("says nothing while the snapshots are as new as the schedule asks for", async () => {
    expect(await notesOf(await Scenario.settled(spec), spec)).toEqual([]);
    // The snapshot of today may still be running.
    expect(await notesOf(await withCronJob(24.9), spec)).toEqual([]);
  });

  test("warns if a scheduled snapshot is missing, also before an update", async () => {
    const warning = expect.stringMatching(
      /^the last good snapshot is 26h old \(.*Z\), but with etcd:backup\.schedule = "0 3 \* \* \*" it should not be older than 25h\. `kubectl -n data get/,
    );
    const scenario = await withCronJob(26);
    expect(await notesOf(scenario, spec)).toEqual([warning]);
    expect(await notesOf(scenario, { ...spec, restartToken: "now" })).toEqual([warning]);
  });

  test("warns if no snapshot has ever succeeded", async () => {
    expect(await notesOf(await withCronJob(), spec)).toEqual([
      expect.stringMatching(/^no snapshot has succeeded since .*Z, 168h ago/),
    ]);
  });
});

test("a refresh puts out when the last good snapshot was taken", async () => {
  const scenario = await withCronJob(5);
  await scenario.faults.run((ports) => refresh(ports, scenario.state));
  const { lastBackup } = scenario.state.dynamic.outputs("membership")!;
  expect(Date.parse(lastBackup)).toBeCloseTo(scenario.world.now() - 5 * HOUR, -4);
});

test("an existing claim must exist", async () => {
  const given = plainSpec(3, { backup: { schedule: "0 3 * * *", volume: { claim: "snapshots" } } });
  const { world, faults } = new Scenario(given);
  const problems = () => faults.run((ports) => checkPrerequisites(new Cluster(ports, given)));
  expect(await problems()).toMatchObject([{ path: "etcd:backup.volume.claim", value: "snapshots", missing: true }]);
  const metadata = { name: "snapshots" };
  world.surroundings.set("PersistentVolumeClaim/snapshots", { apiVersion: "v1", kind: "", metadata });
  expect(await problems()).toEqual([]);
});
