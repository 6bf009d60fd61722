import "../../../simulation/world/quick";
import { type EtcdSpec, parseSpec, withDefaultQuota } from "../../../../config";
import { assertHistoryKept } from "../../../../engine/checks";
import { Cluster } from "../../../../engine/cluster";
import { keptQuota } from "../../../../engine/operations/create";
import { plainSpec, Scenario } from "../../../simulation/world";

const sized = (size: string, quota?: string): EtcdSpec =>
  parseSpec({ name: "db", namespace: "data", storage: { size }, settings: { quota } }).spec;

/** As earlier releases have created it. */
const unfitted = withDefaultQuota(sized("1Gi"), undefined);

function quotaFor({ faults }: Scenario, spec: EtcdSpec, last?: { quota: string | undefined }) {
  return faults.run((ports) => keptQuota(new Cluster(ports, spec), last));
}

const ETCDS_OWN = { quota: undefined };

jest.setTimeout(60_000);

test("a new cluster gets the quota that fits", async () => {
  expect(await quotaFor(new Scenario(plainSpec()), sized("1Gi"))).toBe("277Mi");
});

test("a cluster of an earlier release keeps etcd's quota", async () => {
  const scenario = await Scenario.settled(unfitted);
  for (const size of ["1Gi", "2Gi"]) expect(await quotaFor(scenario, sized(size), ETCDS_OWN)).toBeUndefined();
});

test("larger volumes restart no member, and the preview says how to use them", async () => {
  const scenario = await Scenario.settled(sized("1Gi"));
  const quota = await quotaFor(scenario, sized("8Gi"), { quota: "277Mi" });
  const { outcome, preview } = await scenario.once(withDefaultQuota(sized("8Gi"), quota));
  expect([quota, outcome.restarts]).toEqual(["277Mi", []]);
  expect(preview.notes.join("\n")).toMatch(/the quota stays at 277Mi\. .* set etcd:settings.quota to 2Gi/);
  expect((await scenario.once(sized("8Gi", "2Gi"))).outcome.restarts).toHaveLength(3);
});

test.each([
  ["1Gi", "277Mi"],
  ["8Gi", undefined],
])("removing the key gives volumes of %s the quota %s", async (size, quota) => {
  expect(await quotaFor(await Scenario.settled(sized(size, "64Mi")), sized(size), ETCDS_OWN)).toBe(quota);
});

test.each([
  [undefined, unfitted],
  ["277Mi", sized("1Gi")],
  ["1024Mi", sized("2Gi", "1Gi")],
])("after a lost state, the members keep the quota %s", async (quota, spec) => {
  expect(await quotaFor(await Scenario.settled(spec), sized("2Gi"))).toBe(quota);
});

describe("a new stack on the volumes of a destroyed one", () => {
  async function destroyed(spec: EtcdSpec): Promise<Scenario> {
    const scenario = await Scenario.settled(spec);
    scenario.world.data.matters = true;
    scenario.world.workload = undefined;
    return scenario;
  }
  const keeping = (retention) => plainSpec(3, { settings: { autoCompaction: { retention } } });
  const create = ({ faults }, spec) => faults.run((ports) => assertHistoryKept(new Cluster(ports, spec), true));

  test.each([
    [undefined, unfitted],
    ["277Mi", sized("1Gi")],
  ])("keeps the quota %s", async (quota, spec) => {
    expect(await quotaFor(await destroyed(spec), sized("1Gi"))).toBe(quota);
  });

  test("compacts their history only if they did, or if the config says so", async () => {
    await create(await destroyed(plainSpec()), plainSpec());
    const scenario = await destroyed(keeping(0));
    await expect(create(scenario, plainSpec())).rejects.toThrow(/volumes of a previous cluster.*Set it to `1h`/);
    await create(scenario, keeping("1h"));
  });

  test("asks for a retention if an earlier release has marked them", async () => {
    const scenario = await destroyed(plainSpec());
    for (const ordinal of [0, 1, 2])
      scenario.world.volumes.patchMarks(`data-db-${ordinal}`, { "pulumi-etcd/flags": null });
    await expect(create(scenario, plainSpec())).rejects.toThrow("settings.autoCompaction.retention");
  });
});

test("a quota that the volume cannot hold is refused for a new cluster only", async () => {
  const spec = sized("1Gi", "1Gi");
  await expect(new Scenario(spec).once(spec)).rejects.toThrow(
    /settings.quota.*Set etcd:storage.size to 3Gi, or remove this key for a quota of 277Mi/,
  );
  for (const advised of [sized("3Gi", "1Gi"), sized("1Gi")]) await new Scenario(advised).once(advised);
  const running = await Scenario.settled(sized("1Gi"));
  expect((await running.once(spec)).outcome.restarts).toHaveLength(3);
});
