import { awaitStop, HealthCheck, LeaderWatch, scaling, stopMember, tryStop } from "../../../../engine/members";
import { TRUST_REVISION } from "../../../../manifests";
import { BORN, dated, Still } from "./still";

const STOPPED = { done: "stopped" };
const journal = { leads() {} };
const evicted = (name) => ["evict", "data", name, `uid-${name}`];

function stop(still, reason, ordinal = 2, more = {}) {
  const { cluster, pods, workload } = still;
  const health = reason === "removal" ? new HealthCheck(cluster) : undefined;
  return stopMember(cluster, { reason, pod: pods[ordinal], workload, health, ...more });
}

async function stops(still, reason, ordinal = 2, more = {}) {
  expect([await stop(still, reason, ordinal, more), still.deeds]).toEqual([STOPPED, [evicted(`db-${ordinal}`)]]);
}

async function keeps(still, attempt, why) {
  expect([await attempt, still.deeds]).toEqual([typeof why === "string" ? expect.stringContaining(why) : why, []]);
}

/** A health check that has passed a moment ago, and answers from its memory. */
async function passed(still, name = "db-2") {
  const health = new HealthCheck(still.cluster);
  expect(await health.askWithout(name)).toMatchObject({ isHealthy: true });
  return { health };
}

describe.each(["rolling-restart", "rollback", "revival", "removal"])("for the reason %s, a voter", (reason) => {
  test("stops beside healthy members", () => stops(new Still(), reason));

  test.each([
    ["is down", (still) => still.crash(1), "db-1: is not ready"],
    ["is ready, but silent", (still) => still.silence("db-1"), "db-1: does not answer"],
    ["is being deleted", (still) => still.edit(1, { terminating: true }), "db-1: is terminating"],
    ["cannot renew leases", (still) => still.stalled.push("db-1"), "db-1 cannot dial db-0"],
  ])("keeps running if another %s", async (_, change, why) => {
    const still = new Still();
    change(still);
    await keeps(still, stop(still, reason), why);
  });

  test.each([
    ["has gone silent", (still) => still.silence("db-1")],
    ["has lost the leader", (still) => Object.assign(still.status, { "db-1": { leader: "0" } })],
    ["was deleted", (still) => still.edit(1, { terminating: true })],
    ["has got a new pod", (still) => still.edit(1, { uid: "next" })],
  ])("keeps running if another %s since the health check", async (_, change) => {
    const still = new Still();
    const more = await passed(still);
    change(still);
    await keeps(still, stop(still, reason, 2, more), "db-1 has just stopped");
  });

  test("keeps running if even one other has taken it for the leader since the health check", async () => {
    const still = new Still();
    const more = await passed(still);
    still.status["db-1"] = { leader: "id-db-2" };
    await keeps(still, stop(still, reason, 2, more), { done: "leads" });
  });

  test("keeps running if the caller's health check has left out a voter that the quorum needs", async () => {
    const still = new Still();
    const verdict = await new HealthCheck(still.cluster).ask("db-1");
    const health = new HealthCheck(still.cluster, async () => verdict);
    await keeps(still, stop(still, reason, 2, { health }), "no quorum without db-2");
  });
});

describe("a member beside a failing sidecar", () => {
  test("counts for the quorum", () => stops(new Still().breakSidecar(0, 1, 2), "rollback"));

  test("is not taken for one that is down, even if its metrics do not answer", async () => {
    const still = new Still().breakSidecar(2).crash(1);
    still.publicStatus["db-2"] = null;
    await keeps(still, stop(still, "rollback"), "db-1: is not ready");
  });

  test("hands the leadership over before it stops", async () => {
    const still = new Still().breakSidecar(0, 1);
    expect(await stop(still, "rollback", 0, { journal })).toBe("db-0 was the leader a moment ago");
    await stop(still, "rollback", 0, { journal });
    expect(still.deeds).toEqual([["moveLeader", "db-1"], evicted("db-0")]);
  });

  test("keeps running if it leads and does not answer", async () => {
    const still = new Still().breakSidecar(0).silence("db-0");
    await keeps(still, stop(still, "rollback", 0, { journal }), "db-0 is the leader, and cannot transfer leadership");
  });
});

describe("a member whose pod has no process", () => {
  test("restarts without a quorum", () => stops(new Still().crash(1).crash(2), "revival"));

  test("needs a quorum if its etcd answers all the same", async () => {
    const still = new Still().crash(1).edit(2, { ready: false, running: undefined });
    await keeps(still, stop(still, "revival"), "db-1: is not ready");
  });

  test("stays if it has started since the caller looked", async () => {
    const still = new Still().crash(2);
    const pod = still.pods[2];
    await keeps(still, stop(still.edit(2, { running: true }), "revival", 2, { pod }), "db-2 is running again");
  });
});

describe("a member that runs without a leader", () => {
  /** Its caller has looked `ms` ago. */
  async function watched(still, ms = 6000) {
    const watch = new LeaderWatch(still.cluster);
    await watch.look();
    still.now += ms;
    return { watch };
  }
  const leaderless = (replicas = 3, more = {}) => Object.assign(new Still(replicas, more), { leader: undefined });
  const UNPROVEN = "db-2 has not been without a leader for long enough";

  test.each([
    ["no member has one", () => {}],
    [
      "the others have one without it",
      (still) => Object.assign(still, { leader: "db-0", publicStatus: { "db-2": { hasLeader: false } } }),
    ],
    ["a minority is silent", (still) => still.silence("db-0")],
    ["the others have no process", (still) => still.crash(0).crash(1)],
  ])("stops if %s", async (_, change) => {
    const still = leaderless();
    change(still);
    await stops(still, "cut-off", 2, await watched(still));
  });

  test("stops beside silent members if another one follows their leader", async () => {
    const still = leaderless(5).silence("db-0").silence("db-1").silence("db-3");
    const more = await watched(still);
    await keeps(still, stop(still, "cut-off", 2, more), "db-0, db-1, db-3 do not answer, and may have a quorum");
    still.publicStatus["db-4"] = { hasLeader: true };
    await stops(still, "cut-off", 2, more);
  });

  test("counts the old members of a migration", async () => {
    const still = leaderless().withOld(3).silence("old-0").silence("old-1").silence("old-2").silence("db-0");
    const more = await watched(still);
    await keeps(still, stop(still, "cut-off", 2, more), "may have a quorum");
    delete still.publicStatus["db-0"];
    await stops(still, "cut-off", 2, more);
  });

  test("keeps running after a single look", async () => {
    const still = leaderless();
    await keeps(still, stop(still, "cut-off"), UNPROVEN);
  });

  test.each([
    [{}, 5999],
    [{ settings: { heartbeatInterval: "500ms", electionTimeout: "5s" } }, 29_999],
  ])("keeps running while an election may be under way, with %j", async (config, ms) => {
    const still = leaderless(3, config);
    const more = await watched(still, ms);
    await keeps(still, stop(still, "cut-off", 2, more), UNPROVEN);
    still.now += 1;
    await stops(still, "cut-off", 2, more);
  });

  test.each([
    ["has a leader now", { hasLeader: true }],
    ["has applied an entry", { applied: 10 }],
    ["loads a snapshot", { activity: "loading" }],
    ["does not report its leader", { hasLeader: undefined }],
    ["is silent", null],
  ])("keeps running if it %s, and the time starts again", async (_, publicStatus) => {
    const still = leaderless().edit(2, { ready: false });
    const more = await watched(still);
    still.publicStatus["db-2"] = publicStatus;
    await keeps(still, stop(still, "cut-off", 2, more), UNPROVEN);
    delete still.publicStatus["db-2"];
    await keeps(still, stop(still, "cut-off", 2, more), UNPROVEN);
  });

  test("keeps running if its caller saw an earlier pod than the one that was watched", async () => {
    const still = leaderless();
    const pod = { ...still.pods[2], uid: "earlier" };
    await keeps(still, stop(still, "cut-off", 2, { ...(await watched(still)), pod }), UNPROVEN);
  });

  test("overrides a budget if its pod is not ready", async () => {
    const still = Object.assign(leaderless().edit(2, { ready: false }), { eviction: "blocked" });
    await stop(still, "cut-off", 2, await watched(still));
    expect(still.deeds.at(-1)).toEqual(["deletePod", "data", "db-2", "uid-db-2"]);
  });

  test("keeps running if another pod was watched", async () => {
    const still = leaderless();
    const more = await watched(still);
    await keeps(still, stop(still.edit(2, { uid: "next" }), "cut-off", 2, more), UNPROVEN);
  });
});

describe("a member that has a leader again, but may be unable to dial it", () => {
  test("stops although another cannot renew leases", () =>
    stops(Object.assign(new Still(), { stalled: ["db-1"] }), "rejoined"));

  test.each([
    ["another is down", (still) => still.crash(1), "db-1: is not ready"],
    ["another has no leader", (still) => Object.assign(still.status, { "db-1": { leader: "0" } }), "sees no leader"],
    ["a pod is new", (still) => still.edit(1, { createdAt: BORN }), "DNS may still have the old address"],
  ])("keeps running if %s", async (_, change, why) => {
    const still = new Still();
    change(still);
    await keeps(still, stop(still, "rejoined"), why);
  });

  test("hands the leadership only to a member on the new template", async () => {
    const still = new Still();
    await keeps(still, stop(still, "rejoined", 0, { journal }), "db-0 is the leader, and cannot transfer leadership");
    await stop(still.edit(2, { revision: "new" }), "rejoined", 0, { journal });
    await stop(still, "rejoined", 0, { journal });
    expect(still.deeds).toEqual([["moveLeader", "db-2"], evicted("db-0")]);
  });

  test("hands over its own leadership, and then needs a new proof", async () => {
    const still = Object.assign(new Still().edit(2, { revision: "new" }), { leader: "db-1" });
    const asked = [];
    still.onCall = (name, [address]) => name === "moveLeader" && asked.push(address.pod);
    expect([await stop(still, "rejoined", 1, { journal }), asked]).toEqual([
      "db-1 was the leader a moment ago",
      ["db-1"],
    ]);
  });

  test("keeps the leadership if another member has just failed", async () => {
    const still = new Still().edit(2, { revision: "new" });
    const more = { ...(await passed(still, "db-0")), journal };
    still.alarms.push("NOSPACE");
    await keeps(still, stop(still, "rejoined", 0, more), "cannot transfer leadership now");
  });

  test("hands the leadership to a member on another template that has the CAs which the leader lacks", async () => {
    const still = new Still();
    const trusting = { [TRUST_REVISION]: "wide" };
    still.workload.templateAnnotations = trusting;
    await keeps(still, stop(still, "rejoined", 0, { journal }), "db-0 is the leader, and cannot transfer leadership");
    await stop(still.edit(2, { annotations: trusting }), "rejoined", 0, { journal });
    expect(still.deeds).toEqual([["moveLeader", "db-2"]]);
  });
});

test("a process that neither answers nor is ready restarts beside healthy members", () =>
  stops(new Still().edit(2, { ready: false }).silence("db-2"), "rolling-restart"));

describe("with one or two voters", () => {
  test.each([1, 2])("a restart of %i pauses writes", (count) => stops(new Still(count), "rolling-restart", count - 1));

  test("the only member restarts if it is not ready", () => stops(new Still(1).breakSidecar(0), "rollback", 0));

  test("a removal does not pause them, and a learner is no voter", async () => {
    const still = new Still();
    still.members[1].isLearner = true;
    await keeps(still, stop(still, "removal"), "no quorum without db-2");
    await stops(still, "rolling-restart");
  });
});

describe("a restart", () => {
  test("never ends a claim that somebody has deleted", async () => {
    const still = new Still();
    still.claims[2].metadata.deletionTimestamp = dated();
    await expect(stop(still, "rolling-restart")).rejects.toMatchObject({
      failureCode: "ETCD_RESTART_BLOCKED",
      message: expect.stringContaining("db-2 is being deleted"),
    });
    await stops(still, "removal");
  });

  test("never brings the template of somebody else", async () => {
    const still = new Still();
    const workload = { ...still.workload, updateRevision: "ours" };
    await expect(stop(still, "rollback", 2, { workload })).rejects.toThrow("somebody else has changed it");
    still.workload.generation += 1;
    await keeps(still, stop(still.crash(2), "rollback"), "has not seen its latest change");
  });

  test("waits for room for the next pod, and for budgets unless it overrides them", async () => {
    const still = new Still().breakSidecar(2);
    still.whyNotStop = async ({ isEvicted }) => (isEvicted ? "two budgets" : undefined);
    await keeps(still, stop(still, "rolling-restart"), "two budgets");
    await stops(still, "rollback");
  });

  test("on hosts goes to systemd, without another read of the units", async () => {
    const still = new Still().onHosts();
    const more = await passed(still);
    still.calls = [];
    await stop(still, "rolling-restart", 2, more);
    expect(still.deeds).toEqual([["restart", still.spec, still.pods[2]]]);
    expect(still.calls).not.toContain("pods");
  });

  test("on hosts needs a next unit that can run, unless it puts back the previous one", async () => {
    const still = Object.assign(new Still().onHosts(), {
      unitFaults: [{ rule: "could not run etcd", fix: "Install it" }],
    });
    await expect(stop(still, "rolling-restart")).rejects.toThrow(
      "db-2 was not restarted, because it could not run etcd",
    );
    expect(still.deeds).toEqual([]);
    await stop(still, "put-back");
    expect(still.deeds).toEqual([["putBack", "db-2"]]);
  });

  test.each(["rolling-restart", "put-back", "rollback"])("on hosts reaches no other unit in a %s", async (reason) => {
    const dependents = [{ unit: "db.target", setting: "BindsTo", on: "etcd.service", running: ["patroni.service"] }];
    const still = Object.assign(new Still().onHosts(), { dependents });
    await expect(stop(still, reason)).rejects.toThrow(/hosts\[db-2\].*would stop patroni.service.*cat db.target/);
    expect(still.deeds).toEqual([]);
  });

  test("on hosts needs that unit for a member that runs, even if it is not ready, but not for one that is down", async () => {
    const unitFaults = ["a", "b"].map((file) => ({ rule: `lacks ${file}`, fix: "Add it" }));
    const still = Object.assign(new Still().onHosts().edit(2, { ready: false }), { unitFaults });
    await expect(stop(still, "rolling-restart")).rejects.toMatchObject({
      failureCode: "ETCD_RESTART_BLOCKED",
      message: expect.stringMatching(/lacks a\. Add it\n.*lacks b/),
    });
    expect(await stop(still.crash(2), "revival")).toEqual(STOPPED);
  });
});

test.each([
  ["rolling-restart", false, false],
  ["trust-repair", false, false],
  ["removed", false, false],
  ["rollback", true, false],
  ["rollback", false, true],
  ["revival", false, true],
  ["rejoined", false, true],
  ["learner", false, true],
  ["trust-repair-with-pause", true, true],
])("%s of a pod whose readiness is %p overrides a budget: %p", async (reason, ready, overrides) => {
  const still = Object.assign(new Still().edit(2, { ready }), { eviction: "blocked" });
  still.members[2].isLearner = ["learner", "removed"].includes(reason);
  expect([await stop(still, reason), still.deeds.slice(1)]).toEqual(
    overrides
      ? [STOPPED, [["deletePod", "data", "db-2", "uid-db-2"]]]
      : [expect.stringContaining("PodDisruptionBudget"), []],
  );
});

describe("a repair of trust", () => {
  const refusing = (count = 3) => {
    const still = new Still(count);
    for (const { name } of still.pods) still.status[name] = null;
    return still;
  };

  test.each([
    ["beside members that serve", () => refusing(), 2],
    ["beside a failing sidecar", () => refusing().breakSidecar(1), 2],
    ["a leader that refuses the handover", () => refusing(), 0],
    ["a follower that answers", () => new Still(), 2],
    ["one of two", () => refusing(2), 1],
    ["beside the old members of a migration", () => refusing().crash(1).withOld(3), 2],
    ["if there is no quorum to lose", () => refusing().crash(0).crash(1).edit(2, { ready: false }), 2],
    ["a member without metrics", () => refusing().silence("db-2"), 2],
  ])("restarts %s", (_, make, ordinal) => stops(make(), "trust-repair", ordinal));

  test.each([
    ["another is not ready", () => refusing().edit(1, { ready: false }), 2],
    ["another does not answer", () => refusing().silence("db-1"), 2],
    ["only half would be left", () => refusing(4).crash(1), 2],
    ["it alone is ready", () => refusing().crash(0).crash(1), 2],
    ["it leads, and none is ready", () => refusing().edit(0, { ready: false }).crash(1).crash(2), 0],
    ["it is not ready, but another serves", () => refusing().edit(2, { ready: false }).crash(1), 2],
    ["old members are down", () => Object.assign(refusing().withOld(2), { old: [{}, {}] }), 2],
  ])("waits if %s", async (_, make, ordinal) => {
    const still = make();
    await keeps(still, stop(still, "trust-repair", ordinal), `no quorum without db-${ordinal}`);
  });

  test("lets a leader hand over if it can", async () => {
    const still = new Still();
    await stop(still, "trust-repair", 0, { journal });
    expect(still.deeds).toEqual([["moveLeader", "db-1"]]);
  });

  test("takes the quorum only if its reason says so", () => stops(refusing().crash(1), "trust-repair-with-pause", 0));
});

describe.each(["learner", "removed"])("the reason %s", (reason) => {
  const scaled = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: "db", namespace: "data" },
    spec: { replicas: 2 },
  };
  const dropped = { name: "db-2", address: "10.0.0.2" };

  test.each([
    [(still) => ({ pod: still.pods[2] }), evicted("db-2")],
    [(still) => scaling(still.workload, 2, "me"), ["apply", scaled, { fieldManager: "me" }]],
    [(still) => still.onHosts() && { units: ["db-2"] }, ["retire", ["db-2"]]],
    [(still) => still.onHosts() && { dropped, owner: "me" }, ["release", dropped, "me"]],
  ])("stops a learner, but no voter, not even one that has never started (%#)", async (targetIn, deed) => {
    const still = new Still().crash(2);
    const request = { reason, ...targetIn(still) };
    still.members[2].name = "";
    await keeps(still, stopMember(still.cluster, request), "db-2 has a vote");
    still.members[2].isLearner = true;
    expect([await stopMember(still.cluster, request), still.deeds]).toEqual([STOPPED, [deed]]);
  });

  test.each([{ units: ["db-2"] }, { dropped, owner: "me" }])("reaches no other unit on hosts: %j", async (target) => {
    const dependents = [{ unit: "db.service", setting: "Requires", on: "etcd.service", running: ["db.service"] }];
    const still = Object.assign(new Still().crash(2).onHosts(), { dependents });
    still.members[2].isLearner = true;
    await expect(stopMember(still.cluster, { reason, ...target })).rejects.toThrow("would stop db.service");
    expect(still.deeds).toEqual([]);
  });

  test("tells the pods of two workloads apart", async () => {
    const still = new Still(1).withOld(3);
    await keeps(
      still,
      stopMember(still.cluster, { reason, scaled: { metadata: { name: "old" } }, replicas: 1 }),
      "old-1 has a vote",
    );
    await keeps(still, stopMember(still.cluster, { reason, deleted: still.workload }), "db-0 has a vote");
    still.members.shift();
    await stopMember(still.cluster, { reason, deleted: still.workload });
    expect(still.deeds).toEqual([["delete", "apps/v1", "StatefulSet", "data", "db", "set"]]);
  });

  test.each([{ address: "10.0.0.9" }, { name: "former" }])(
    "releases a machine that differs from the voter's by %j",
    async (other) => {
      expect(await stopMember(new Still().onHosts().cluster, { reason, dropped: { ...dropped, ...other } })).toEqual(
        STOPPED,
      );
    },
  );

  test("proves nothing without a member list", async () => {
    const still = new Still().silence("db-0").silence("db-1").silence("db-2");
    await keeps(still, stop(still, reason).catch(String), "no connection");
  });
});

describe("a cluster that has never formed", () => {
  const unformed = () =>
    Object.assign(new Still().crash(0).edit(1, { ready: false }).edit(2, { ready: false }), { leader: undefined });

  test("stops", () => stops(unformed(), "never-formed"));

  test.each([
    (still) => still.edit(1, { ready: true }),
    (still) => still.breakSidecar(1),
    (still) => Object.assign(still, { leader: "db-1" }),
  ])("keeps running if it has formed meanwhile (%#)", async (form) => {
    const still = form(unformed());
    const failure = stop(still, "never-formed").catch(({ failureCode, message }) => `${failureCode} ${message}`);
    await keeps(still, failure, "ETCD_CHANGED_EXTERNALLY db-1 has begun to serve");
  });
});

test.each([undefined, { token: "a.db" }])(
  "a restore stops members only when the ledger has more than %j",
  async (restoring) => {
    const still = new Still();
    still.ledger.restoring = restoring;
    const scale = (replicas) =>
      stopMember(still.cluster, { reason: "restore", scaled: still.workload.object, replicas });
    await keeps(still, scale(2), "the ledger has no restore");
    await keeps(still, stop(still, "restore"), "the ledger has no restore");
    await scale(3);
    still.ledger.restoring = { phase: "stopped" };
    await scale(0);
    expect(still.deeds.map(([, { spec }]) => spec)).toEqual(
      [3, 0].map((replicas) => ({ ...still.workload.object.spec, replicas })),
    );
  },
);

test.each([
  ["destroy", "uninstall"],
  ["discard", "retire"],
])("a %s stops a healthy cluster", async (reason, call) => {
  const still = new Still().onHosts();
  await awaitStop(still.cluster, "the end", { reason, units: ["db-0", "db-1"] });
  expect(still.deeds).toEqual([[call, ["db-0", "db-1"]]]);
});

test("the short forms take neither a leader nor an obstacle for a stop", async () => {
  const { cluster, pods, workload } = new Still();
  expect(await tryStop(cluster, { reason: "rollback", pod: pods[0], workload, journal: undefined })).toContain(
    "the leader",
  );
  await expect(awaitStop(cluster, "the end", { reason: "learner", pod: pods[0] })).rejects.toMatchObject({
    failureCode: "ETCD_QUORUM_AT_RISK",
    message: "waited 10 s for the end: db-0 has a vote",
  });
});

test("a restore does not create a workload that somebody has deleted", async () => {
  const still = new Still();
  const scaled = still.workload.object;
  delete still.workload;
  await keeps(
    still,
    stopMember(still.cluster, { reason: "restore", scaled, replicas: 3 }),
    "the ledger has no restore",
  );
});
