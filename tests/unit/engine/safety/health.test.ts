import { HealthCheck, mayVote, NO_SPACE, readHealth } from "../../../../engine/members";
import { TEMPLATE_HASH } from "../../../../manifests";
import { Still } from "./still";

const answering = (name, status) => (still) => Object.assign(still.status, { [name]: status });
const stranger = (more) => (still) => still.members.push({ id: "ff", name: "far", peerUrls: [], ...more });
const count = (still, name) => still.calls.filter((each) => each === name).length;
const alarmed = (name) => ({ alarms: [{ name, member: "id-db-1" }] });

test("a healthy verdict has the leader, the voters and what was read", async () => {
  const still = Object.assign(new Still(), { leader: "db-1" });
  const { members, pods, workload } = still;
  const voters = pods.map((pod) => ({
    id: `id-${pod.name}`,
    pod,
    status: expect.objectContaining({ id: `id-${pod.name}` }),
  }));
  expect(await readHealth(still.cluster)).toEqual({
    isHealthy: true,
    reasons: [],
    alarms: [],
    members,
    leader: "db-1",
    leaderId: "id-db-1",
    voters,
    seen: { workload, pods },
  });
  expect(count(still, "status")).toBe(3);
});

test.each([
  [(still) => delete still.workload, "StatefulSet db does not exist"],
  [(still) => still.workload.generation++, "its controller has not seen"],
  [(still) => still.pods.pop(), /^db-2: has no pod/],
  [(still) => still.edit(1, { terminating: true }), "db-1: is terminating"],
  [(still) => still.breakSidecar(1), "the agent ended"],
  [(still) => still.silence("db-0").silence("db-1").silence("db-2"), "the cluster did not answer: no connection"],
])("without a member list, the only reason (%#) is named", async (change, reason) => {
  const still = new Still();
  change(still);
  expect(await readHealth(still.cluster)).toMatchObject({
    isHealthy: false,
    reasons: [expect.stringMatching(reason)],
    members: [],
  });
});

test.each([
  [(still) => still.silence("db-1"), "db-1: does not answer on its client port .no connection"],
  [answering("db-1", { leader: "0000" }), "db-1: sees no leader"],
  [answering("db-1", { leader: "0a0" }), "db-1 and db-0 disagree"],
  [answering("db-1", { term: 1n, appliedIndex: 1n }), "db-1 and db-0 disagree"],
  [answering("db-1", { errors: ["disk"] }), "db-1: reports disk"],
  [answering("db-0", { appliedIndex: 8n, raftIndex: 8n }), "db-0: has applied 8 of the leader's 9"],
  [
    answering("db-1", alarmed("NOSPACE")),
    "the NOSPACE alarm is raised .writes are rejected.*maintenance.defragment.*settings.quota",
  ],
  [(still) => still.alarms.push("CORRUPT"), "the CORRUPT alarm is raised .the data"],
  [(still) => still.alarms.push("3"), /^alarm 3 is raised$/],
  [stranger(), "voter far: has no pod"],
  [stranger({ name: "" }), "voter ff: has no pod"],
])("with a member list, the only reason (%#) is named", async (change, reason) => {
  const still = Object.assign(new Still(), { leader: "db-2" });
  change(still);
  expect(await readHealth(still.cluster)).toMatchObject({ isHealthy: false, reasons: [expect.stringMatching(reason)] });
});

test.each([
  ["a learner without a pod", stranger({ isLearner: true }), []],
  ["a voter that leaves", stranger(), [undefined, [], ["far"]]],
  ["an exempt voter of another workload", stranger(), ["far"]],
  [
    "an exempt host without a unit, although it is taken for the leader",
    (still) => still.onHosts().pods.shift(),
    ["db-0"],
  ],
  ["an exempt leader", (still) => still.crash(0), ["db-0"]],
  ["a tolerated alarm", (still) => still.alarms.push("NOSPACE"), [undefined, [NO_SPACE]]],
  ["a member that is known by its name alone", ({ members }) => members[1].peerUrls.pop(), []],
  ["a member that is known by its URL alone", ({ members }) => delete members[1].name, []],
  [
    "the same with TLS",
    ({ members: [first] }) =>
      Object.assign(first, { name: "", peerUrls: [first.peerUrls[0].replace("http", "https")] }),
    [],
  ],
  ["a leader that has just been removed", (still) => Object.assign(still, { leader: "far" }), []],
])("%s is no reason", async (_, change, question) => {
  const still = new Still();
  change(still);
  expect(await readHealth(still.cluster, ...question)).toMatchObject({ isHealthy: true, reasons: [] });
});

test("an exempt member must have a pod, because its controller would make one", async () => {
  const still = new Still();
  still.pods.pop();
  expect((await readHealth(still.cluster, "db-2")).reasons).toEqual(["voter db-2: has no pod"]);
});

test("the old members of a migration are asked, too", async () => {
  expect((await readHealth(new Still().withOld(3).silence("old-2").cluster)).reasons).toEqual([
    expect.stringMatching(/^old-2: does not answer/),
  ]);
});

test("an exempt single member is healthy, but a learner is no witness for it", async () => {
  expect(await readHealth(new Still(1).crash(0).cluster, "db-0")).toMatchObject({
    isHealthy: true,
    reasons: [],
    members: [],
  });
  const still = new Still(2);
  still.members[1].isLearner = true;
  expect(await readHealth(still.cluster, "db-0")).toMatchObject({ isHealthy: false });
});

test("a voter may catch up between two questions", async () => {
  const still = new Still();
  still.onCall = () => answering("db-1", { appliedIndex: count(still, "status") > 3 ? 9n : 8n })(still);
  expect([(await readHealth(still.cluster)).isHealthy, count(still, "status")]).toEqual([true, 4]);
});

test("the alarm CORRUPT is found although no pod is ready", async () => {
  const still = new Still().breakSidecar(0, 1, 2);
  still.publicStatus["db-0"] = { alarm: "CORRUPT" };
  still.status["db-0"] = alarmed("CORRUPT");
  expect(await readHealth(still.cluster)).toMatchObject({
    isHealthy: false,
    isCorrupt: true,
    alarms: ["CORRUPT"],
    reasons: [expect.stringContaining("for db-1")],
  });
});

test("a member may vote if it runs or is ready, unless it is ending", () => {
  const pods = [{ running: true }, { ready: true }, { ready: false }, { running: true, terminating: true }];
  expect(pods.map(mayVote)).toEqual([true, true, false, false]);
});

describe("a healthy verdict", () => {
  test.each([
    ["holds for two seconds", (still) => Object.assign(still, { now: 3000 }), undefined, 1],
    ["holds no longer", (still) => Object.assign(still, { now: 3001 }), undefined, 2],
    ["does not answer another question", () => {}, "db-1", 2],
    ["can be forgotten", (_, health) => health.forget(), undefined, 2],
  ])("%s", async (_, meanwhile, exempt, reads) => {
    const still = Object.assign(new Still(), { now: 1000 });
    const health = new HealthCheck(still.cluster);
    expect(await health.problem()).toBeUndefined();
    meanwhile(still, health);
    await health.ask(exempt);
    expect(count(still, "memberList")).toBe(reads);
  });

  test("remembers for which member the renewals were checked, until a check fails", async () => {
    const still = new Still();
    const health = new HealthCheck(still.cluster);
    still.stalled = ["db-2"];
    for (const _ of [1, 2]) expect(await health.askWithout("db-2")).toMatchObject({ isHealthy: true });
    expect(count(still, "forwards")).toBe(1);
    expect(await health.askWithout("db-1")).toContain("db-2 cannot dial");
    expect(await health.askLinksWithout("db-1")).toMatchObject({ isHealthy: true });
    expect(count(still, "memberList")).toBe(2);
  });

  test("is not enough if the other followers have no connection", async () => {
    const { cluster } = new Still().edit(1, { annotations: { [TEMPLATE_HASH]: "ours" } });
    expect(await new HealthCheck(cluster).askLinksWithout("db-0")).toContain("no connection between db-1 and db-2");
  });
});

test("a wait for health ends with all reasons", async () => {
  const still = new Still().edit(1, { terminating: true }).edit(2, { terminating: true });
  await expect(new HealthCheck(still.cluster).untilHealthy()).rejects.toMatchObject({
    failureCode: "ETCD_QUORUM_AT_RISK",
    message: "waited 10 s for the cluster to be healthy: db-1: is terminating; db-2: is terminating",
  });
});

test("a wait for health ends at once if the members are healthy", async () => {
  const still = new Still();
  await new HealthCheck(still.cluster).untilHealthy();
  expect(still.now).toBe(0);
});

test.each([
  [1000, true],
  [1001, false],
])("a wait keeps a verdict that is %i ms old: %s", async (age, isKept) => {
  const still = Object.assign(new Still(), { now: 5000 });
  const health = new HealthCheck(still.cluster);
  const first = await health.keepValid();
  still.now += age;
  expect((await health.keepValid()) === first).toBe(isKept);
});
