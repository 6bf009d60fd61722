import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { provider } from "../../../components/providers/base";
import { log } from "../../../components/providers/engine-log";
import { EngineReport } from "../../../components/providers/report";
import { Command } from "../../../components/providers/session";
import { componentOf, UpdateLog } from "../../../components/providers/update-log";
import { toWire } from "../../../components/state/wire";
import { dueSentence } from "../../../engine/checks";

jest.mock("../../../components/providers/engine-log");
beforeEach(() => log.mockClear());

const STACK = "urn:pulumi:dev::shop::";
const CLUSTER = `${STACK}etcd:index:EtcdCluster::db`;
const urnOf = (type) => `${STACK}etcd:index:EtcdCluster$pulumi-nodejs:dynamic/etcd:${type}::db`;
const lines = (ephemeral) =>
  log.mock.calls.flatMap(([line]) => (line.ephemeral === ephemeral ? line.message.split("\n") : []));

function start() {
  let now = 0;
  const update = new UpdateLog(CLUSTER, () => now);
  const roll = (count, members) => {
    const common = { during: "rolling-restart", rolling: { number: 1, of: 1, to: { peer: "tls", client: "tls" } } };
    update.step({ step: { ...common, kind: "template" }, count });
    members.forEach((member, index) => {
      const step = { ...common, kind: "restart", member };
      update.begin({ step, count, place: { turn: index + 1, of: 3 } });
      update.progress("waiting for a pod");
      now += 7000;
      update.step({ step, count, detail: "serving again" });
    });
  };
  return { update, roll };
}

test("the summary has the steps of all resources in their order, under the component", async () => {
  const { update, roll } = start();
  await update.during(async () => {
    update.step({ step: { kind: "add-ca", subject: "CN=new" } });
    roll(1, ["db-2", "db-1", "db-0"]);
  });
  await update.during(async () => {
    for (const certificate of ["a", "b"]) update.step({ step: { kind: "reissue", certificate } });
    roll(2, ["db-1", "db-0", "db-2"]);
    for (const change of [
      { kind: "add-role", role: "app" },
      { kind: "add-user", user: "app", password: "s3cret" },
    ])
      update.step({ step: { during: "users", ...change } });
  });
  update.setDue("Due soon.");
  update.finish();
  expect(lines(false)).toEqual([
    "1. trust bundle: add CN=new",
    "2. rolling restart 1: db-2, db-1, db-0 (21 s)",
    "3. reissue the Certificates a, b",
    "4. rolling restart 2: db-1, db-0, db-2 (21 s)",
    "5. users: update the roles of app; create the user app",
    "Finished in 42 s, with 6 member restarts.",
    "Due soon.",
  ]);
  expect(new Set(log.mock.calls.map(([{ urn }]) => urn))).toEqual(new Set([CLUSTER]));
});

test("the status begins with the member and the progress, also while it waits, until the rolling restart ends", () => {
  const { update, roll } = start();
  roll(2, ["db-1"]);
  update.progress("waiting for DNS");
  update.step({ step: { kind: "await-serving" } });
  update.progress("waiting for an application");
  update.begin({ step: { during: "replace", kind: "delete-volume", member: "db-2" } });
  expect(lines(true).slice(1)).toEqual([
    "db-1 1/3, 2nd rolling restart: restarting",
    "db-1 1/3, 2nd rolling restart: waiting for a pod",
    "db-1 1/3 done, 2nd rolling restart: serving again",
    "db-1 1/3 done, 2nd rolling restart: waiting for DNS",
    "waiting for an application",
    "db-2, replace: delete the volume of db-2",
  ]);
});

test.each([
  ["the only one that is left after an interruption", [undefined], "rolling restart"],
  ["the end of a CA rotation", ["drop-old-ca"], "rolling restart"],
  ["the first of two", [undefined, undefined], "1st rolling restart"],
  ["the start of a CA rotation, whose rest is planned later", ["trust-new-ca"], "1st rolling restart"],
])("the status numbers a rolling restart only if the update has several: %s", async (_, reasons, label) => {
  const { update } = start();
  const steps = reasons.map((reason, index) => {
    const rolling = { reason, number: index + 1, of: reasons.length, to: { peer: "tls", client: "tls" } };
    return { during: "rolling-restart", rolling, kind: "restart", member: "db-1" };
  });
  update.predict(steps);
  await update.during(async () => update.begin({ step: steps[0], count: 1, place: { turn: 1, of: 3 } }));
  expect(lines(true)).toEqual([`db-1 1/3, ${label}: restarting`]);
});

test("after a failure, the summary says how far a replacement has come", async () => {
  const { update } = start();
  const failing = update.during(async () => {
    for (const kind of ["remove", "add"]) update.step({ step: { during: "replace", kind, member: "db-1" } });
    throw new Error("no node");
  });
  await expect(failing).rejects.toThrow("no node");
  expect(lines(true).at(-1)).toBe("db-1, replace: add db-1 as a learner: done");
  expect(lines(false)).toEqual([
    "1. replace: remove db-1 from the cluster",
    "2. replace: add db-1 as a learner",
    "The update failed after 0 s.",
  ]);
});

test("the summary ends with the clients that have lost access, and not with those that might have", async () => {
  const { update } = start();
  const lockouts = [{ summary: "others may lose access" }, { summary: "a loses access", outcome: "a lost access" }];
  update.predict([], lockouts);
  await update.during(async () => {});
  update.finish();
  expect(lines(false)).toEqual(["Finished in 0 s.", "Note that a lost access."]);
});

test("a warning that two resources find is logged once, and then leaves the resource's row", () => {
  const { update } = start();
  for (const type of ["TrustBundle", "Rollout"]) new EngineReport(urnOf(type), update).warn("repair it");
  expect(log.mock.calls.map(([line]) => line)).toEqual([
    { urn: urnOf("TrustBundle"), message: "repair it", severity: "warning", ephemeral: false },
    { urn: urnOf("TrustBundle"), message: "", severity: "info", ephemeral: true },
  ]);
});

test.each([
  [false, false, 0],
  [true, false, 1],
  [false, true, 1],
  [true, true, 1],
])("with work for the first resource: %s, and for the last: %s, there are %d summaries", async (first, last, count) => {
  const command = new Command();
  for (const [type, hasWork] of [
    ["Membership", first],
    ["Authentication", last],
  ]) {
    expect(lines(false)).toEqual([]);
    const resource = provider(() => ({}), { diff: () => hasWork, isLast: () => type === "Authentication" }, command);
    const state = toWire({ resourceUrn: urnOf(type), spec: {} });
    if ((await resource.diff("id", state, state)).changes) await resource.update("id", state, state);
  }
  expect(lines(false)).toEqual(Array(count).fill(expect.stringMatching(/^Finished in/)));
});

test.each([
  ["my:Db$etcd:index:EtcdCluster", "$etcd:index:EtcdCertificates$pulumi-nodejs:dynamic/etcd:TrustBundle"],
  ["etcd:index:EtcdCluster$etcd:index:EtcdHosts", "$pulumi-nodejs:dynamic/etcd:HostRollout"],
])("%s is found from its resources", (component, rest) => {
  expect(componentOf(`${STACK}${component}${rest}::a::b`)).toBe(`${STACK}${component}::a::b`);
  expect(componentOf(urnOf("CertificateSecret"))).toBeUndefined();
});

const day = (number) => Date.UTC(2030, 0, number);

test.each([
  [[], /has no certificates/],
  [[{ alias: "peer", ends: day(20) }], /^The next update is due before 2030-01-20T00:00Z.$/],
  [[{ alias: "client", ends: day(20), loaded: { by: "x", from: day(9) } }], /due between 2030-01-09\S+ and 2030-01-20/],
  [
    [
      { alias: "client", ends: day(20), loaded: { by: "x", isUndeclared: true } },
      { alias: "peer", ends: day(30) },
    ],
    /^The next update is due before 2030-01-30.* 2030-01-20.*no update restarts it/,
  ],
  [[{ alias: "peer", ends: day(1) }], /due now/],
])("the last line for %j", (leaves, sentence) => {
  expect(dueSentence(leaves, day(2))).toMatch(sentence);
});

test("a log gets the whole of a step that the summary wraps", () => {
  const subject = "long ".repeat(30).trim();
  start().update.step({ step: { kind: "add-ca", subject } });
  expect(lines(true)).toEqual([`trust bundle: add ${subject}: done`]);
});

test("another operation counts its planned steps, also while one waits", async () => {
  const { update } = start();
  const steps = ["remove", "add", "start"].map((kind) => ({ during: "replace", kind, member: "db-1" }));
  update.predict([{ kind: "take-snapshot" }, ...steps]);
  await update.during(async () => {
    update.begin({ step: { ...steps[0], kind: "move-leader", successor: "db-0" } });
    update.begin({ step: { ...steps[2] } });
    update.progress("waiting for a pod");
    update.step({ step: steps[2] });
    update.progress("waiting for DNS");
  });
  expect(lines(true)).toEqual([
    "db-1, replace: move leadership from db-1 to db-0",
    "db-1 step 3/3, replace: start db-1 on a new volume",
    "db-1 step 3/3, waiting for a pod",
    "db-1 step 3/3, replace: start db-1 on a new volume: done",
    "waiting for DNS",
  ]);
});

test.each([
  [{ kind: "add-ca", subject: "CN=new" }, []],
  [{ kind: "reissue", certificate: "db" }, ["The clients that the plan names may already have lost access."]],
  [
    { during: "rolling-restart", rolling: { to: {} }, kind: "restart", member: "db-0" },
    [expect.stringContaining("lost access")],
  ],
])(
  "a failed check after %j ends the summary once, with a note on clients only if it has reached them",
  async (step, notes) => {
    const command = new Command();
    const update = command.logOf(urnOf("TrustBundle"));
    const resource = provider(() => ({}), { check: () => Promise.reject(new Error("no issuer")) }, command);
    const check = () => resource.check({}, toWire({ resourceUrn: urnOf("Rollout"), spec: {}, dryRun: false }));
    update.predict([], [{ outcome: "old ones lost access" }]);
    await check();
    expect(lines(false)).toEqual([]);
    await update.during(async () => update.step({ step }));
    await check();
    await check();
    expect(lines(false).slice(1)).toEqual([expect.stringMatching(/^The update failed after/), ...notes]);
  },
);

test("the summary says who is cut off before the last rolling restart, because Ctrl-C leaves it without an end", async () => {
  const { update } = start();
  update.predict(
    [],
    [{ kind: "scheme", workloads: [], summary: "clients that use http:// lose access", outcome: "lost" }],
  );
  await update.during(async () => {
    for (const number of [1, 2])
      for (const member of ["db-1", "db-0"]) {
        const step = { during: "rolling-restart", kind: "restart", member, rolling: { number, of: 2, to: {} } };
        update.begin({ step, count: number, place: { turn: 1, of: 2 } });
        update.step({ step, count: number });
      }
  });
  expect(lines(false).join(" ").replace(/ +/g, " ")).toMatch(
    /^1\. rolling restart 1[^.]* From here on, clients that use http:\/\/ lose access\. If .* cut off until the next `pulumi up`\. 2\. [^.]*$/,
  );
});

test("a listener in the process gets the steps without their passwords", () => {
  const report = new EngineReport(urnOf("Authentication"));
  const step = { during: "users", kind: "add-user", user: "app", password: "s3cret" };
  const listener = jest.fn();
  subscribe("pulumi-etcd:steps", listener);
  report.plan([], [step]);
  report.begin({ step });
  report.step({ step });
  unsubscribe("pulumi-etcd:steps", listener);
  expect(JSON.stringify(listener.mock.calls).match(/add-user|s3cret/g)).toEqual(Array(3).fill("add-user"));
});
