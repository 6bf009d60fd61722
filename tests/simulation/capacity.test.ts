import "./world/hosts/commands";
import "./world/quick";
import type { EtcdSpec } from "../../config";
import type { HostsRequest } from "../../engine/hosts";
import { previewHosts, previewTrust } from "../../engine/update";
import { OWNER, plainSpec, Scenario, tlsSpec } from "./world";
import { HostsScenario } from "./world/hosts/scenario";
import { preview } from "./world/program";

const MIB = 1024 ** 2;
const quota = (value: string) => ({ settings: { quota: value } });

async function filled(spec: EtcdSpec, mebibytes: number, liveQuota = 2048): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  scenario.world.databases.quota = liveQuota * MIB;
  scenario.world.databases.write(mebibytes - 1);
  return scenario;
}

describe("a quota that is too small for the data is refused", () => {
  test.each([
    ["below it", quota("32Mi"), /etcd:settings.quota = "32Mi": .* is 100 MiB .* Set it to 200Mi/],
    ["near it", quota("105Mi"), /etcd:settings.quota = "105Mi"/],
    ["as a flag", { extraArgs: { "quota-backend-bytes": 32 * MIB } }, /extraArgs.quota-backend-bytes.* 209715200/],
  ])("%s", async (_, config, message) => {
    const scenario = await filled(plainSpec(), 100);
    await expect(scenario.once(plainSpec(3, config))).rejects.toThrow(message);
    expect(scenario.invariants.evictions).toEqual([]);
  });

  test("if the key is removed", async () => {
    const scenario = await filled(plainSpec(3, quota("4Gi")), 3000, 4096);
    await expect(scenario.once(plainSpec())).rejects.toThrow(/etcd:settings.quota = "absent": a quota of 2.0 GiB/);
  });

  test("before members are restarted for another CA", async () => {
    const scenario = await filled(tlsSpec(), 100);
    const spec = tlsSpec(3, { ...quota("32Mi"), tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });
    const check = scenario.faults.run((ports) => previewTrust(ports, { spec, owner: OWNER, previous: tlsSpec() }));
    await expect(check).rejects.toThrow(/etcd:settings.quota/);
  });

  test("on hosts, also if the certificates are not known yet", async () => {
    const scenario = new HostsScenario(3, [20]);
    await scenario.until({});
    scenario.world.databases.write(100);
    const spec = { ...scenario.world.spec, ...quota("32Mi") };
    const request = (scenario as unknown as { request(goal: object): HostsRequest }).request({});
    const check = (asked: HostsRequest, isEarly: boolean) =>
      scenario.faults.run(spec, undefined, (ports) => previewHosts(ports, asked, undefined, isEarly));
    await expect(check({ ...request, spec }, false)).rejects.toThrow(/"32Mi"/);
    await expect(check({ spec, owner: "organization/etcd/test", leaves: {} }, true)).rejects.toThrow(/"32Mi"/);
  });
});

test.each([
  ["a larger quota", quota("102Mi")],
  ["another change", { settings: { quota: "100Mi", logLevel: "warn" } }],
  ["a defragmentation", { ...quota("100Mi"), maintenance: { defragment: "1" } }],
  ["a restore", { ...quota("32Mi"), backup: { schedule: "@daily", restore: { snapshot: "db-20260101T030000Z.db" } } }],
])("a cluster that is nearly full still gets %s", async (_, config) => {
  const { faults, state } = await filled(plainSpec(3, quota("100Mi")), 98, 100);
  expect((await faults.run((ports) => preview(ports, plainSpec(3, config), state))).planned).not.toEqual([]);
});

describe("a migration", () => {
  const migrate = { statefulSet: "old" };
  function running(spec: EtcdSpec): Scenario {
    const scenario = new Scenario(spec, { old: 3, ...(spec.tls && { oldCa: "ca-a" }) });
    scenario.world.timeline.advance(30_000);
    scenario.world.databases.write(1000);
    return scenario;
  }

  test.each([
    ["settings.quota", plainSpec(3, { migrate, ...quota("1Gi") })],
    ["settings.quota", tlsSpec(3, { migrate, ...quota("1Gi") })],
    ["storage.size", plainSpec(3, { migrate, storage: { size: "1Gi" } })],
  ])("adds no member if the data does not fit %s", async (key, spec) => {
    const scenario = running(spec);
    await expect(scenario.once(spec)).rejects.toThrow(`etcd:${key} = "1Gi"`);
    expect(scenario.world.raft.members).toHaveLength(3);
  });

  test("tells of the quota and the compaction of the old members, unless the config has them", async () => {
    const { world, faults, state } = running(plainSpec(3, { migrate }));
    const env = [{ name: "ETCD_QUOTA_BACKEND_BYTES", value: String(4096 * MIB) }];
    world.old!.containers = [{ env, command: ["sh", "-c", "exec etcd --auto-compaction-retention '1h'"] }];
    const notes = async (settings: object): Promise<string> =>
      (await faults.run((ports) => preview(ports, plainSpec(3, { migrate, settings }), state))).notes.join(" ");
    expect(await notes({})).toMatch(/a quota of 4.0 GiB, and the new ones 2.0 GiB.*mode periodic, retention 1h/);
    const kept = { quota: "4Gi", autoCompaction: { mode: "periodic", retention: "1h" } };
    expect(await notes(kept)).not.toMatch(/To keep/);
  });
});
