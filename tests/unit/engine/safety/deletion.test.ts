import { recoveryClaimNames } from "../../../../config";
import { awaitDeletion, deleteData, PEER_SCHEME, readVolumes } from "../../../../engine/data";
import { labels, probeMetadata } from "../../../../manifests";
import { BORN, dated, Still } from "./still";

const attempt = (still, reason, claims) => deleteData({ reason, cluster: still.cluster, claims, readAt: "set/1" });
const said = (error) => `${error.failureCode} ${error.message}`;

async function deletes(still, reason, claims = [still.claims[0]]) {
  const deeds = claims.map(({ metadata: { name } }) => [
    "delete",
    "v1",
    "PersistentVolumeClaim",
    "data",
    name,
    `uid-${name}`,
  ]);
  expect([await attempt(still, reason, claims), still.deeds]).toEqual([undefined, deeds]);
}

async function keeps(still, reason, why, claims = [still.claims[0]]) {
  expect([await attempt(still, reason, claims).catch(said), still.deeds]).toEqual([expect.stringContaining(why), []]);
}

const unbind = (claim) => Object.assign(claim, { spec: {}, status: { phase: "Pending" } });
const withMetadata =
  (change) =>
  ({ claims }) =>
    Object.assign(claims[0].metadata, change);
const withSpec =
  (change) =>
  ({ claims }) =>
    Object.assign(claims[0].spec, change);
const podSpec = ({ workload }) => workload.object.spec.template.spec;
const mounting = (mount) => ({ name: "agent", volumeMounts: [{ name: "config" }, mount] });
const OF_CHART = { "app.kubernetes.io/name": "etcd", "app.kubernetes.io/instance": "db" };

/** Why the first claim may have more than what its etcd has written. */
const DOUBTS = [
  ["has the labels of a chart", withMetadata({ labels: OF_CHART })],
  ["has no labels", withMetadata({ labels: undefined })],
  ["is older than the workload", withMetadata({ creationTimestamp: dated(-1000) })],
  ["has a static volume", withMetadata({ annotations: {} })],
  ["is filled from a snapshot", withSpec({ dataSource: {} })],
  ["is filled by a populator", withSpec({ dataSourceRef: {} })],
  ["is mounted by a sidecar", (still) => podSpec(still).containers.push(mounting({ name: "data" }))],
  [
    "is mounted by an init container",
    (still) => Object.assign(podSpec(still), { initContainers: [mounting({ name: "data" })] }),
  ],
];

describe("a claim of a first install", () => {
  function unformed() {
    const still = Object.assign(new Still(), { leader: undefined });
    for (const { ordinal, name } of still.pods)
      still.edit(ordinal, { ready: false, createdAt: BORN }).publicStatus[name] = { applied: 3, revision: 1 };
    return still;
  }

  test.each([
    ["its etcd has applied only the list of members", () => {}],
    ["its first pod has never started etcd", (still) => still.crash(0).edit(0, { createdAt: BORN + 5000 })],
    ["it was never bound", (still) => unbind(still.claims[0]) && still.pods.shift()],
    [
      "sidecars only read it",
      (still) => podSpec(still).containers.push({ name: "idle" }, mounting({ name: "data", readOnly: true })),
    ],
  ])("is deleted if %s", async (_, change) => {
    const still = unformed();
    change(still);
    await deletes(still, "never-written", still.claims);
  });

  test.each([
    ...DOUBTS,
    ["was made in advance, and is not bound yet", (still) => delete unbind(still.claims[0]).metadata.labels],
    [
      "has the mark of a running member",
      ({ claims }) => Object.assign(claims[0].metadata.annotations, { [PEER_SCHEME]: "http" }),
    ],
    ["has a member that does not answer", (still) => still.silence("db-0")],
    ["has a member that has not read its log", (still) => Object.assign(still.publicStatus["db-0"], { applied: 0 })],
    ["has a member that crashes", (still) => still.crash(0).edit(0, { exit: "other" })],
    ["has had an earlier pod", (still) => still.crash(0).edit(0, { createdAt: BORN + 6000 })],
    ["has a pod that is ending", (still) => still.edit(0, { terminating: true })],
    ["has no pod", (still) => still.pods.shift()],
  ])("stays with all others if it %s", async (_, change) => {
    const still = unformed();
    change(still);
    await keeps(still, "never-written", "`kubectl -n data delete pvc data-db-0 ", still.claims);
  });

  test("stays without a workload", async () => {
    const still = Object.assign(unformed(), { workload: undefined, pods: [] });
    const why =
      "data-db-0, data-db-1 may hold data. If you need none of it, run `kubectl -n data delete pvc data-db-0 data-db-1 ";
    await keeps(still, "never-written", why, still.claims.slice(0, 2).map(unbind));
  });

  test.each([{ applied: 4 }, { revision: 2 }, { leads: true }, { ready: true }])(
    "stays if another member shows %j",
    async (sign) => {
      const still = unformed().edit(1, sign);
      Object.assign(still.publicStatus["db-1"], sign);
      await keeps(still, "never-written", "ETCD_CHANGED_EXTERNALLY the members have formed a cluster");
    },
  );

  test("has unknown content if it waits for a snapshot, or if its member cannot tell", async () => {
    const still = new Still(4).silence("db-1").edit(2, { exit: "other" }).crash(3);
    unbind(still.claims[0]).spec.dataSource = {};
    expect((await readVolumes(still.cluster, still.pods, 4)).map(({ content }) => content)).toEqual(
      Array(4).fill("unknown"),
    );
  });
});

describe("a claim whose member had no data", () => {
  function stopped() {
    const still = Object.assign(new Still(), { pods: [] });
    still.workload.replicas = 0;
    return still;
  }

  test("is deleted once all members have stopped", () => deletes(stopped(), "blank"));

  test("stays if the members could run since it was read", () => {
    const still = stopped();
    still.workload.generation += 2;
    return keeps(still, "blank", "have not been read");
  });

  test.each([
    ["the workload still asks for a member", ({ workload }) => Object.assign(workload, { replicas: 1 })],
    ["a pod is left", ({ pods }) => pods.push(new Still().pods[1])],
    ["the workload is gone", (still) => Object.assign(still, { workload: undefined })],
  ])("stays if %s", async (_, change) => {
    const still = stopped();
    change(still);
    await keeps(still, "blank", "the members have not stopped");
  });

  test.each([
    ...DOUBTS,
    [
      "has the mark of a running member",
      ({ claims }) => Object.assign(claims[0].metadata.annotations, { [PEER_SCHEME]: "http" }),
    ],
  ])("stays if it %s", async (_, change) => {
    const still = stopped();
    change(still);
    await keeps(still, "blank", "data-db-0 may hold data");
  });
});

test.each([
  ["made again", withMetadata({ uid: "next" })],
  ["deleted", withMetadata({ deletionTimestamp: dated() })],
  ["removed", ({ claims }) => claims.shift()],
])("a claim that somebody has %s since the caller looked needs neither a proof nor a call", async (_, change) => {
  const still = new Still();
  const seen = structuredClone(still.claims[0]);
  change(still);
  await awaitDeletion({ reason: "never-written", cluster: still.cluster, claims: [seen] });
  expect(still.deeds).toEqual([]);
});

const CLEARED = { members: ["db-0", "db-1", "db-2"], at: "set/1" };

function restoring(phase, more = {}, still = new Still()) {
  return Object.assign(still, {
    pods: [],
    ledger: { entries: [], restoring: { token: "a.db", members: 3, phase, cleared: CLEARED, ...more } },
  });
}

function replacing(still = new Still()) {
  still.workload.annotations["pulumi-etcd/replacing"] = JSON.stringify({ token: "db-0" });
  still.members.shift();
  return still;
}

describe("a copy", () => {
  test("of a first restore is deleted", () => deletes(restoring("emptied", { members: 0 }), "copy"));
  test("stays once its member may have started", () =>
    keeps(restoring("written", { members: 0 }), "copy", "may hold data"));
  test("is not what a running cluster has", () => keeps(restoring("stopped"), "copy", "may hold data"));

  test.each(DOUBTS)("stays if its claim %s", async (_, change) => {
    const still = restoring("emptied", { members: 0 });
    change(still);
    await keeps(still, "copy", "may hold data");
  });

  test("in a migration is that of a learner", async () => {
    const still = new Still(1).withOld(3);
    await keeps(still, "copy", "may hold data");
    still.members[0].isLearner = true;
    await deletes(still, "copy");
  });
});

describe.each([
  ["replacement", () => replacing()],
  ["restore", () => restoring("emptied")],
])("a %s", (reason, asked) => {
  test.each([
    ["that the workload has made", ({ claims }) => delete claims[0].spec],
    ["of a user, on which a member was seen", withMetadata({ labels: {}, annotations: { [PEER_SCHEME]: "http" } })],
    ["of a user, which has no volume", ({ claims }) => delete unbind(claims[0]).metadata.labels],
  ])("deletes a claim %s", async (_, change) => {
    const still = asked();
    change(still);
    await deletes(still, reason);
  });

  test("keeps those of a chart or a snapshot, and says how to give them up", async () => {
    const still = asked();
    unbind(still.claims[1]).spec.dataSource = {};
    for (const { metadata } of still.claims.slice(0, 2)) metadata.labels = OF_CHART;
    await keeps(
      still,
      reason,
      "ETCD_OLD_VOLUMES_FOUND this would delete PersistentVolumeClaim data-db-0, data-db-1, and",
      still.claims,
    );
    await keeps(
      still,
      reason,
      "label pvc data-db-0 data-db-1 --overwrite app.kubernetes.io/name=etcd app.kubernetes.io/instance=db app.kubernetes.io/component=member`",
      still.claims,
    );
  });

  test("that the cluster has not recorded deletes nothing, however long it waits", async () => {
    const still = Object.assign(new Still(), { workload: undefined });
    expect(await awaitDeletion({ reason, cluster: still.cluster, claims: still.claims }).catch(said)).toMatch(
      new RegExp(`^ETCD_DELETION_BLOCKED waited 10 s for the data to be deleted: .*no ${reason}`),
    );
    await keeps(new Still(), reason, `no ${reason}`);
  });
});

test("a replacement deletes only the data of its member, after that has left", async () => {
  const still = replacing();
  await keeps(still, "replacement", "no replacement of db-1", still.claims);
  still.members.push({ name: "db-0", isLearner: true, peerUrls: [] });
  await keeps(still, "replacement", "db-0 is still a member");
});

test.each([
  ["no update has read it", { cleared: undefined }, {}],
  ["only other volumes were read", { cleared: { ...CLEARED, members: ["db-1"] } }, {}],
  ["the workload was scaled after it was read", {}, { generation: 3 }],
  ["the workload was created again after it was read", {}, { uid: "next" }],
])("a restore keeps a volume if %s", async (_, restore, workload) => {
  const still = restoring("emptied", restore);
  Object.assign(still.workload, workload);
  await keeps(still, "restore", "the data of db-0 has not been read");
});

test("a restore deletes the first volume before it writes, and the others afterwards", async () => {
  await keeps(restoring("stopped"), "restore", "no restore that replaces");
  const [emptied, written] = [restoring("emptied"), restoring("written")];
  await keeps(emptied, "restore", "still needs the data of db-1", emptied.claims);
  await keeps(written, "restore", "still needs the data of db-0", written.claims);
  written.pods = new Still(2).pods;
  await keeps(written, "restore", "db-1 has not stopped", written.claims.slice(1));
  await deletes(written, "restore", written.claims.slice(2));
});

test("scratch claims are known by their labels, and a member's claim is none", async () => {
  const still = new Still();
  const [trial, namesake, probe] = [...recoveryClaimNames(still.spec), "db-probe"].map((name) => still.claim(name));
  namesake.metadata.labels = OF_CHART;
  probe.metadata.labels = probeMetadata(still.workload.object).labels;
  await keeps(still, "scratch", "may hold data");
  await keeps(still, "scratch", "may hold data", [namesake]);
  await deletes(still, "scratch", [trial, probe]);
});

test("the claim for snapshots is deleted only if it is ours, and has never had data", async () => {
  const still = new Still(4);
  const [own, bound, filled, other] = still.claims;
  for (const { metadata } of [own, bound, filled]) metadata.labels = labels(still.spec, "backup");
  [own, filled, other].map(unbind)[1].spec.dataSource = {};
  for (const claim of [bound, filled, other]) await keeps(still, "unbound-backup", "may hold data", [claim]);
  await deletes(still, "unbound-backup");
});

describe("on hosts", () => {
  const hosts = () => new Still().onHosts();

  test.each([
    ["replacement", () => replacing(hosts()), {}, false],
    ["replacement", () => replacing(hosts()), { clusterId: undefined }, false],
    ["replacement", () => replacing(hosts()), { clusterId: "another" }, true],
    ["restore", () => restoring("written", { first: "db-1" }, hosts()), { clusterId: "former" }, false],
    ["set-aside", hosts, {}, true],
  ])("%s (%#) deletes the data, or moves it aside", async (reason, make, facts, isKept) => {
    const still = make();
    Object.assign(still.facts[0], facts);
    still.facts[1].isInstalled = true;
    await deleteData({ reason, cluster: still.cluster, hosts: ["db-0"] });
    expect(still.deeds).toEqual([["wipe", ["db-0"], isKept]]);
  });

  test.each([
    ["set-aside", { isInstalled: true }, "db-0 still has its unit"],
    ["set-aside", { isForeign: true }, "db-0 still has its unit"],
    ["replacement", {}, "no replacement of db-0 is recorded"],
  ])("%s with %j leaves it", async (reason, facts, why) => {
    const still = hosts();
    Object.assign(still.facts[0], facts);
    expect([await deleteData({ reason, cluster: still.cluster, hosts: ["db-0"] }), still.deeds]).toEqual([why, []]);
  });
});
