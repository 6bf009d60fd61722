import "./world/quick";
import { ledgerName } from "../../config";
import { type Edit, issuer, Operator } from "./advice/operator";
import { killEverywhere } from "./world";
import { MISTAKES, needMemory, retire } from "./world/mistakes";
import { preview, upWithoutPreview } from "./world/program";
import { THINNING } from "./world/search";

/* Members whose etcd runs, and whose settings keep them from reaching each other. A flag stands for any such setting. */

const flag = (count: number): Edit => ({ extraArgs: { "snapshot-count": count } });
const CORRECTED = { extraArgs: undefined };
const namesOf = (ordinals: number[]): string[] => ordinals.map((ordinal) => `db-${ordinal}`);
const repairsIn = (steps: string[]): string[] => steps.flatMap((step) => /^repair: restart (.*)/.exec(step)?.[1] ?? []);

async function cutOff({ isSecure = false, kind = "blind", restarted = [1, 2], config = {} as Edit } = {}) {
  const operator = new Operator(isSecure);
  await operator.begin({ ...flag(7), ...config });
  retire(operator.world, "--snapshot-count=7", kind as "blind", namesOf(restarted));
  expect(operator.world.raft.hasQuorum()).toBe(false);
  return operator;
}

/** One update brings all members back, with the steps of its plan and on their own data. */
async function repairs(operator: Operator, edit: Edit = CORRECTED) {
  const { raft, volumes } = operator.world;
  const data = () => raft.members.map(({ ordinal }) => volumes.dataOn(ordinal));
  const before = data();
  const result = await operator.succeeds(edit);
  // The oldest pod takes over the leadership, and the preview cannot know which of those that restart together that is.
  const repaired = repairsIn(result.planned);
  const masked = (steps: string[]) =>
    steps.map((step) =>
      step.replace(/(?<=move leadership from \S+ to )\S+/, (to) => (repaired.includes(to) ? "a repaired member" : to)),
    );
  expect([masked(result.recorded), data()]).toEqual([masked(result.planned), before]);
  await operator.verify();
  expect(JSON.stringify(operator.world.configMaps.get(ledgerName(operator.spec)) ?? "")).not.toContain("cutOff");
  return result;
}

describe.each([false, true])("with mTLS and users: %p", (isSecure) => {
  test.each([
    [3, "blind", [1, 2]],
    [3, "isolating", [0, 1, 2]],
    [5, "blind", [0, 1, 2, 3, 4]],
    [5, "isolating", [1, 3]],
    [2, "blind", [1]],
  ])("%i members that are %s restart once each, after %j have restarted", async (replicas, kind, restarted) => {
    const operator = await cutOff({ isSecure, kind, restarted, config: { replicas } });
    const { planned, preview } = await repairs(operator);
    const all = namesOf([...Array(replicas).keys()].reverse());
    expect([repairsIn(planned), operator.scenario.invariants.evictions]).toEqual([all, all]);
    expect(preview.notes.join(" ")).toContain("resume when a majority is back");
  });

  test("two of five restart together beside the quorum, which goes on and then restarts in turns", async () => {
    const operator = new Operator(isSecure);
    await operator.begin({ replicas: 5 });
    const { world, scenario } = operator;
    world.raft.moveLeader(world.raft.members[0]);
    await operator.fails(flag(19));
    world.deletePod(world.pods[3]);
    operator.wait();
    const before = scenario.invariants.evictions.length;
    scenario.faults.onCall = () => world.raft.hasQuorum() || scenario.invariants.fail("the quorum is lost");
    const { planned } = await repairs(operator, flag(5000));
    expect(repairsIn(planned)).toEqual(["db-4", "db-3"]);
    expect(scenario.invariants.evictions.slice(before)).toHaveLength(5);
  });

  test("a revert leaves the member alone that the wrong config has not reached", async () => {
    const operator = new Operator(isSecure);
    await operator.begin();
    const { world } = operator;
    world.raft.moveLeader(world.raft.members[0]);
    await operator.fails(flag(19));
    world.deletePod(world.pods[1]);
    operator.wait();
    const { uid } = world.pods[0];
    expect(repairsIn((await repairs(operator)).planned)).toEqual(["db-2", "db-1"]);
    expect(world.pods[0].uid).toBe(uid);
  });

  test("an update without a preview repairs them", async () => {
    const operator = await cutOff({ isSecure });
    operator.edit(CORRECTED);
    const { faults, state } = operator.scenario;
    const { recorded } = await faults.run((ports) => upWithoutPreview(ports, operator.spec, state));
    expect(repairsIn(recorded)).toEqual(["db-2", "db-1", "db-0"]);
    await operator.verify();
  });

  test("an unchanged config restarts nothing, and says what to correct", async () => {
    const operator = await cutOff({ isSecure });
    const { faults, state, invariants } = operator.scenario;
    const advice = /db-0, db-1, db-2 run without a leader.*Check DNS and NetworkPolicies.*etcd:pod/;
    const { planned, warnings } = await faults.run((ports) => preview(ports, operator.spec, state));
    expect([repairsIn(planned), warnings.filter((each) => advice.test(each)).length]).toEqual([[], 1]);
    expect(await operator.fails()).toMatch(advice);
    expect(invariants.evictions).toEqual([]);
    await repairs(operator);
  });

  test("a config that is still wrong restarts them once, however often it is tried", async () => {
    const operator = await cutOff({ isSecure });
    for (const _ of [1, 2])
      expect(await operator.fails(flag(17), "ETCD_MEMBER_NOT_READY")).toContain("run without a leader");
    expect(operator.scenario.invariants.evictions).toHaveLength(3);
    await repairs(operator);
  });

  test.each(["image", "flag", "node"])("a wrong %s is taken back, so they recover with the network", async (name) => {
    const operator = await cutOff({ isSecure, config: { rollout: { stepTimeout: "2m" } } });
    expect(await operator.fails(MISTAKES[name])).toMatch(/cannot start.*restored the previous pod template/s);
    const { network, raft } = operator.world;
    network.blindFlags.clear();
    raft.changed();
    operator.wait();
    expect(raft.members.filter((member) => operator.world.available(member))).toHaveLength(3);
    await operator.succeeds({ image: undefined, pod: undefined, ...flag(7) });
    await operator.verify();
  });

  test.each([3, 5])(
    "a repair of %i that is killed anywhere is finished by the next update",
    async (replicas) => {
      const changes = await killEverywhere(
        async (kill) => {
          const operator = await cutOff({ isSecure, config: { replicas, rollout: { stepTimeout: "2m" } } });
          const { scenario } = operator;
          operator.edit(CORRECTED);
          scenario.disturb([kill]);
          await scenario.until(operator.spec);
          await operator.verify();
          expect(scenario.invariants.evictions).toHaveLength(replicas);
          return scenario;
        },
        isSecure ? THINNING : 1,
      );
      expect(changes).toBeGreaterThan(4);
    },
    120_000,
  );
});

test.each([
  ["adding TLS", {}, issuer("ca-a")],
  ["another CA", issuer("ca-a"), issuer("ca-b")],
  ["removing TLS", issuer("ca-a"), { tls: undefined }],
])("%s may come with the correction", async (_, config, change) => {
  const operator = await cutOff({ config });
  const { planned, recorded } = await operator.succeeds({ ...CORRECTED, ...change });
  const restarts = (steps) => steps.filter((step) => step.includes("restart")).sort();
  expect([repairsIn(recorded), restarts(recorded)]).toEqual([["db-2", "db-1", "db-0"], restarts(planned)]);
  await operator.verify();
});

test.each([
  ["--tls-min-version=TLS1.3", { minVersion: "TLS1.3" }, { minVersion: undefined }],
  ["--peer-cert-allowed-hostname=", { peer: { membersOnly: true } }, { peer: { membersOnly: false } }],
])("%s may be the cause, although a repair keeps the certificates", async (prefix, before, after) => {
  const operator = new Operator(true);
  await operator.begin({ tls: before });
  const { world } = operator;
  const cause = world.raft.members[0].process.flags.find((each) => each.startsWith(prefix));
  retire(world, cause, "isolating", ["db-1", "db-2"]);
  expect(repairsIn((await repairs(operator, { tls: after })).planned)).toEqual(["db-2", "db-1", "db-0"]);
});

test.each([undefined, "process", "leader"])(
  "with pod.liveness %s, a probe may have restarted them",
  async (liveness) => {
    const operator = await cutOff({ config: { pod: { liveness } } });
    const { world } = operator;
    // The probe ends an etcd that has served once. The next one waits for its startup probe.
    if (liveness === "leader") world.timeline.after(3000, () => world.crashContainer(world.pods[0]));
    await repairs(operator);
  },
);

test("one member that is down restarts with those that are cut off", async () => {
  const operator = await cutOff({ config: { resources: { limits: { memory: "1Gi" } } } });
  needMemory(operator.world, ["db-1"], "2Gi");
  const { planned } = await repairs(operator, { ...CORRECTED, resources: { limits: { memory: "4Gi" } } });
  expect(repairsIn(planned)).toEqual(["db-1", "db-2", "db-0"]);
});

test.each([0, 1, 2])("if db-%i leads after the first restart, the others follow one at a time", async (leader) => {
  const operator = await cutOff({ config: { rollout: { stepTimeout: "2m" } } });
  const { world, scenario } = operator;
  world.network.dnsCacheMs = 30_000;
  await operator.isKilled(CORRECTED, 1);
  world.raft.moveLeader(world.raft.members[leader]);
  world.raft.members[leader].stored = world.raft.committed;
  operator.wait();
  expect(world.raft.hasQuorum()).toBe(true);
  scenario.faults.onCall = () => world.raft.hasQuorum() || scenario.invariants.fail("the quorum is lost");
  expect(repairsIn((await repairs(operator)).planned).sort()).toEqual(["db-0", "db-1"]);
});

describe("no repair restarts", () => {
  test("members that only wait for a DNS cache", async () => {
    const operator = new Operator(false);
    await operator.begin({ rollout: { stepTimeout: "2m" } });
    const { world } = operator;
    world.network.dnsCacheMs = 30_000;
    for (const pod of [...world.pods]) world.deletePod(pod);
    world.disturbedAt = world.now();
    world.timeline.advance(12_000);
    expect(world.raft.hasQuorum()).toBe(false);
    expect(repairsIn((await operator.succeeds(flag(5000))).recorded)).toEqual([]);
    await operator.verify();
  });

  test("a member without a leader while the others may serve out of our reach", async () => {
    const operator = new Operator(false);
    await operator.begin();
    const { world, scenario } = operator;
    for (const other of [0, 1]) world.network.cut(2, other, 1e7);
    for (const pod of world.pods.slice(0, 2)) {
      Object.assign(pod, { ready: false, readyFrom: Number.POSITIVE_INFINITY });
      world.member(pod).process.servingFrom = Number.POSITIVE_INFINITY;
    }
    operator.wait();
    await operator.fails(flag(5000), "ETCD_QUORUM_AT_RISK");
    expect([world.raft.hasQuorum(), scenario.invariants.evictions]).toEqual([true, []]);
  });
});
