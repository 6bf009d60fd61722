import "../../../simulation/world/hosts/commands";
import { parseSpec } from "../../../../config";
import { EtcdError } from "../../../../engine/adapters/etcd/error";
import { exitCause } from "../../../../engine/adapters/exit-reason";
import { withAdvice } from "../../../../engine/data";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { HostsScenario } from "../../../simulation/world/hosts/scenario";
import { preview } from "../../../simulation/world/program";

jest.setTimeout(60_000);

const AT_START = { settings: { defragmentAtStart: "500Mi" } };
const ABOVE = { maintenance: { defragmentAbove: { freePercent: 30 } } };
const SMALL = { storage: { size: "2500Mi" } };
const RESTART = { rollout: { restart: "1" } };
const NO_START = /keeps db-\d from starting again: a second copy of its database needs 900 MiB/;

/** Every file has 1500 MiB, of which so many are free. A small volume has 634 MiB left. */
function fragment({ world: { databases } }, free = 600): void {
  databases.write(1499);
  databases.compact(BigInt(free));
}

async function fragmented(spec, free?: number): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  fragment(scenario, free);
  return scenario;
}

const refusalOf = (update: Promise<unknown>): Promise<string> =>
  update.then(
    () => "succeeded",
    ({ message }) => message,
  );
const sizeIn = (message: string) => ({ storage: { size: /aise etcd:storage.size to (\w+)/.exec(message)![1] } });
const defragmented = (steps: string[]) => steps.flatMap((step) => /defragment (db-\d)/.exec(step)?.[1] ?? []).sort();

describe("the config", () => {
  const warningsOf = (config) => parseSpec(config).warnings.map(({ path, rule, fix }) => `${path} ${rule}. ${fix}`);

  test.each([
    ["defragmentAtStart", { settings: { quota: "8Gi", defragmentAtStart: "500Mi" } }],
    ["defragmentAtStart", { settings: { quota: "2Gi", defragmentAtStart: "500Mi" }, storage: { size: "4Gi" } }],
    ["defragmentAtStart", { ...AT_START, extraArgs: { "quota-backend-bytes": "6000000000" } }],
    ["quota", { settings: { quota: "4Gi" } }],
  ])("warns of %s in %j, and the size that it names ends that", (key, config) => {
    const [warning, ...others] = warningsOf(config);
    expect(warning).toMatch(new RegExp(`^etcd:settings.${key} .*second copy`));
    expect(others).toEqual([]);
    expect(warningsOf({ ...config, ...sizeIn(warning!) })).toEqual([]);
  });

  test.each([AT_START, SMALL, { ...SMALL, settings: { defragmentAtStart: "2Gi" } }])("%j is quiet", (config) => {
    expect(warningsOf(config)).toEqual([]);
  });

  test("names no size for a database without a limit", () => {
    const unlimited = { ...AT_START, extraArgs: { "quota-backend-bytes": "-1" } };
    expect(warningsOf(unlimited)).toContainEqual(expect.stringMatching(/second copy.*Limit the database/));
  });
});

describe("members without room to defragment at their start", () => {
  const config = { ...AT_START, ...SMALL };

  test("cause a warning for an unchanged config", async () => {
    const scenario = await fragmented(tlsSpec(3, config));
    const { preview, recorded } = await scenario.once(tlsSpec(3, config));
    expect(preview.warnings.filter((line) => NO_START.test(line))).toHaveLength(3);
    expect(recorded).toEqual([]);
  });

  test.each([
    ["removing the key", () => SMALL],
    ["the size that it names", (message) => ({ ...AT_START, ...sizeIn(message) })],
    ["skipping the check", () => ({ ...config, rollout: { restart: "1", skipChecks: ["diskSpace"] } })],
  ])("are not restarted, until %s", async (_, fix) => {
    const scenario = await fragmented(tlsSpec(3, config));
    const message = await refusalOf(scenario.once(tlsSpec(3, { ...config, ...RESTART })));
    expect(message).toMatch(NO_START);
    expect(message).toContain("add `diskSpace` to etcd:rollout.skipChecks");
    expect(scenario.invariants.evictions).toEqual([]);
    expect((await scenario.once(tlsSpec(3, { ...RESTART, ...fix(message) }))).outcome.restarts).toHaveLength(3);
    scenario.verify();
  });

  test("the size that the refusal names also ends the config's warning", async () => {
    const scenario = await fragmented(plainSpec(3, config));
    const message = await refusalOf(scenario.once(plainSpec(3, { ...config, ...RESTART })));
    expect(parseSpec({ ...AT_START, ...sizeIn(message) }).warnings).toEqual([]);
  });

  test.each([
    ["the key", AT_START],
    ["its flag", { extraArgs: { "bootstrap-defrag-threshold-megabytes": "500" } }],
  ])("cannot get %s", async (_, added) => {
    const scenario = await fragmented(plainSpec(3, SMALL));
    expect(await refusalOf(scenario.once(plainSpec(3, { ...SMALL, ...added })))).toMatch(NO_START);
  });

  test.each([
    ["less is free than the threshold", config, 499],
    ["the copy fits", config, 900],
    ["the volume is smaller than the file, and so has no limit", { ...AT_START, storage: { size: "1Gi" } }, 600],
  ])("restart if %s", async (_, given, free) => {
    const scenario = await fragmented(plainSpec(3, given), free);
    const { outcome, preview } = await scenario.once(plainSpec(3, { ...given, ...RESTART }));
    expect(outcome.restarts).toHaveLength(3);
    expect(preview.warnings).toEqual([]);
  });

  test("a restart for a new CA precedes the growth of the volumes, and the refusal says so", async () => {
    const scenario = await fragmented(tlsSpec(3, config));
    const grown = { ...AT_START, storage: { size: "5Gi" } };
    const next = { ...grown, tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } };
    expect(await refusalOf(scenario.once(tlsSpec(3, next)))).toContain("in a separate update first");
    await scenario.once(tlsSpec(3, grown));
    expect((await scenario.once(tlsSpec(3, next))).outcome.restarts).not.toEqual([]);
    scenario.verify();
  });

  test("keep running if the room goes during the update", async () => {
    const scenario = await Scenario.settled(plainSpec(3, config));
    const { invariants } = scenario;
    const evicting = invariants.evicting.bind(invariants);
    jest.spyOn(invariants, "evicting").mockImplementationOnce((...call) => {
      evicting(...call);
      fragment(scenario);
    });
    expect(await refusalOf(scenario.once(plainSpec(3, { ...config, ...RESTART })))).toMatch(NO_START);
    expect(invariants.evictions).toHaveLength(1);
  });

  test("do not keep the update from a member that is down", async () => {
    const scenario = await fragmented(plainSpec(3, config));
    const down = scenario.world.pods.find(({ name }) => name !== scenario.world.raft.leader?.name)!;
    Object.assign(down, { ready: false, readyFrom: Number.POSITIVE_INFINITY });
    const spec = plainSpec(3, { ...config, ...RESTART });
    const { warnings } = await scenario.faults.run((ports) => preview(ports, spec, scenario.state));
    expect(warnings.filter((line) => NO_START.test(line))).toHaveLength(2);
  });
});

describe("a defragmentation without room", () => {
  test.each([
    ["the size that it names", (warning) => sizeIn(warning)],
    ["skipping the check", () => ({ ...SMALL, rollout: { skipChecks: ["diskSpace"] } })],
  ])("is left out of a scheduled update, until %s", async (_, fix) => {
    const spec = plainSpec(3, { ...ABOVE, ...SMALL });
    const scenario = await fragmented(spec);
    const { preview, recorded } = await scenario.once(spec);
    expect(recorded).toEqual([]);
    expect(preview.warnings).toHaveLength(3);
    const fixed = await scenario.once(plainSpec(3, { ...ABOVE, ...fix(preview.warnings[0]) }));
    expect(defragmented(fixed.recorded)).toEqual(["db-0", "db-1", "db-2"]);
    expect(fixed.recorded).toEqual(fixed.planned);
    expect(fixed.preview.warnings).toEqual([]);
  });

  test("is not tried for a new token, until the size that it names", async () => {
    const scenario = await fragmented(plainSpec(3, SMALL));
    const token = { maintenance: { defragment: "1" } };
    const message = await refusalOf(scenario.once(plainSpec(3, { ...SMALL, ...token })));
    expect(message).toMatch(/db-\d is not defragmented: a second copy of its database needs 900 MiB/);
    expect(scenario.invariants.defragmentations).toEqual([]);
    await scenario.once(plainSpec(3, { ...sizeIn(message), ...token }));
    expect(scenario.invariants.defragmentations).toHaveLength(3);
  });

  test("a small volume has room for a small database, whose WAL is short", async () => {
    const tiny = { storage: { size: "256Mi" } };
    const scenario = await Scenario.settled(plainSpec(3, tiny));
    scenario.world.databases.write(32);
    await scenario.once(plainSpec(3, { ...tiny, maintenance: { defragment: "1" } }));
    expect(scenario.invariants.defragmentations).toHaveLength(3);
  });

  test("is not repeated once it has filled the disk", async () => {
    const scenario = await fragmented(plainSpec());
    const detail = "write /var/lib/etcd/member/snap/db.tmp.1: no space left on device";
    const error = new EtcdError({ member: "db-2", call: "defragment", code: "UNKNOWN", detail, deadlineMs: 1 });
    const call = jest.spyOn(scenario.world.databases, "defragment").mockRejectedValue(error);
    const message = await refusalOf(scenario.once(plainSpec(3, { maintenance: { defragment: "1" } })));
    expect(message).toMatch(/db-\d ran out of disk space.*Raise etcd:storage.size/);
    expect(call).toHaveBeenCalledTimes(1);
  });
});

describe("on hosts, where the free space is measured", () => {
  async function short(more): Promise<HostsScenario> {
    const scenario = new HostsScenario(3, [0]);
    await scenario.until({ more });
    fragment(scenario);
    scenario.world.machines[1]!.freeMebibytes = 899;
    return scenario;
  }

  test.each(["remove the key", "free more space"])("a member is not restarted until you %s", async (fix) => {
    const scenario = await short(AT_START);
    expect((await scenario.preview({ more: AT_START })).warnings).toEqual([expect.stringMatching(NO_START)]);
    const [message] = await scenario.attempts({ snapshotCount: 5, more: AT_START }, 1);
    expect(message).toMatch(/keeps db-1 .* 899 MiB are free. Remove the key, or free more space for \/.* on db-1$/m);
    expect(scenario.invariants.evictions).toEqual([]);
    if (fix === "free more space") scenario.world.machines[1]!.freeMebibytes = 900;
    const more = fix === "remove the key" ? {} : AT_START;
    expect(await scenario.attempts({ snapshotCount: 5, more }, 1)).toEqual(["succeeded"]);
    expect(scenario.invariants.evictions).toHaveLength(3);
  });

  test("a scheduled update defragments the others", async () => {
    const { plan, warnings } = await (await short(ABOVE)).preview({ more: ABOVE });
    expect(defragmented(plan)).toEqual(["db-0", "db-2"]);
    expect(warnings).toEqual([expect.stringContaining("skips db-1")]);
  });
});

test.each([
  ["no space left on device", plainSpec(3, AT_START), /defragmentAtStart needs .*raise etcd:storage.size, or remove/],
  ["no space left on device", { ...AT_START, hosts: { dataDir: "/d" } }, /space for \/d, or remove the key/],
  ["no space left on device", plainSpec(), /; raise etcd:storage.size$/],
  ["8e9e05c52164694d found data inconsistency with peers", plainSpec(), /do not replace a member until you know/],
])("a member that has exited with %j gets advice", (error, spec, advice) => {
  const exit = exitCause(JSON.stringify({ level: "fatal", msg: "discovery failed", error }));
  expect(withAdvice({ spec }, { exit, trouble: error })).toMatch(advice);
});
