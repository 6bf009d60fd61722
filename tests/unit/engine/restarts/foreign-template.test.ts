import { otherOwners } from "../../../../engine/checks";
import { Cluster } from "../../../../engine/cluster";
import { FollowedTemplate } from "../../../../engine/restarts/followed-template";
import { verifyMembership } from "../../../../engine/update";
import { ALL, issuer, memory, Operator, RESTART } from "../../../simulation/advice/operator";
import { needMemory } from "../../../simulation/world/mistakes";

const KEY = "example.org/reloaded";
const STAMP = { "f:metadata": { "f:annotations": { [`f:${KEY}`]: {} } } };
const IMAGE = { "f:spec": { "f:containers": { 'k:{"name":"etcd"}': { "f:image": {} } } } };

/** Three members with TLS, and a tool whose changes show in the workload's managed fields. */
async function watched() {
  const operator = new Operator(false, "ETCD_CHANGED_EXTERNALLY");
  await operator.begin(issuer("ca-a"));
  const { world, scenario } = operator;
  const managedFields = [];
  const live = world.workload.live.bind(world.workload);
  world.workload.live = () => {
    const found = live();
    return { ...found, object: { ...found.object, metadata: { ...found.object.metadata, managedFields } } };
  };
  const own = (template) => {
    const fieldsV1 = { "f:spec": { "f:template": template } };
    managedFields[0] = {
      manager: "Reloader",
      operation: "Update",
      time: new Date(world.now()).toISOString(),
      fieldsV1,
    };
  };
  const stamp = () => {
    world.people.annotateTemplate({ [KEY]: String(world.now()) });
    own(STAMP);
  };
  const editImage = () => {
    world.people.editImage("example.org/mirror", "1");
    own(IMAGE);
  };
  /** Stamps the template whenever `read` returns another value. */
  const watch = (read) => {
    let seen = read();
    scenario.faults.onCall = () => {
      if (seen !== read()) stamp();
      seen = read();
    };
  };
  const restarts = () => scenario.invariants.evictions.length;
  return { operator, stamp, editImage, watch, restarts };
}

const expectNothingLeft = async (operator) => expect((await operator.succeeds()).planned).toEqual([]);

test.each([1, 2, 3, 4, 5, 6])("a stamp at restart %d of a CA rotation needs no second update", async (count) => {
  const { operator, stamp } = await watched();
  operator.afterRestarts(count, stamp);
  await operator.succeeds(issuer("ca-b"));
  await expectNothingLeft(operator);
  operator.scenario.verify();
});

test("a tool that watches the trust bundle causes no further restart, and the bundle does not grow forever", async () => {
  const { operator, watch, restarts } = await watched();
  const data = () => operator.world.configMaps.get("db-trust-bundle").data;
  watch(() => JSON.stringify(data()));
  await operator.succeeds(issuer("ca-b"));
  await expectNothingLeft(operator);
  expect(restarts()).toBe(6);
  await operator.succeeds(issuer("ca-a"));
  await expectNothingLeft(operator);
  expect([restarts(), Object.keys(data()).length]).toEqual([12, 3]);
});

test("a tool that never stops is named, and one update is enough once it ignores the workload", async () => {
  const { operator, watch, restarts } = await watched();
  watch(restarts);
  const text = await operator.fails(RESTART);
  expect(text).toContain(`(spec.template.metadata.annotations[${KEY}], by the field manager Reloader)`);
  expect(text).toContain("If Reloader does this in every update, configure it to ignore this StatefulSet");
  expect(restarts()).toBeLessThanOrEqual(9);
  operator.scenario.faults.onCall = () => {};
  await operator.succeeds();
  await expectNothingLeft(operator);
});

test.each([1, 3])("another change at restart %d is named, and the next update resets it", async (count) => {
  const { operator, editImage, restarts } = await watched();
  operator.afterRestarts(count, editImage);
  const text = await operator.fails(RESTART);
  expect(text).toContain("(spec.template.spec.containers[etcd].image, by the field manager Reloader)");
  expect(text).toContain("Run the update again");
  expect(restarts()).toBe(count);
  await operator.succeeds();
  operator.scenario.checkReached(operator.spec);
  await expectNothingLeft(operator);
});

test("a stamp does not keep a member that cannot start from getting its previous template", async () => {
  const { operator, stamp } = await watched();
  await operator.succeeds(memory("4Gi"));
  const { world } = operator;
  needMemory(world, ALL, "2Gi");
  operator.afterRestarts(1, () => world.timeline.after(15_000, stamp));
  expect(await operator.fails(memory("1Gi"), "ETCD_MEMBER_NOT_READY")).toContain("again, and all members serve");
});

test("the verification only warns about a stamp after the last restart, and fails for another change", async () => {
  const { operator, stamp, editImage } = await watched();
  const warn = jest.fn();
  const verify = () =>
    operator.scenario.faults.run((ports) =>
      verifyMembership(new Cluster({ ...ports, report: { ...ports.report, warn } }, operator.spec)),
    );
  stamp();
  operator.wait();
  await verify();
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/Reloader\). That takes a rolling restart/)]]);
  editImage();
  operator.wait();
  await expect(verify()).rejects.toThrow(/\.image, by the field manager Reloader\). Run the update again/);
});

test("a stamp makes Pulumi force its apply only once the config sets the same annotation", async () => {
  const { operator, stamp } = await watched();
  const isForced = () => otherOwners(operator.world.workload.live().object, operator.spec).isEdited;
  stamp();
  expect(isForced()).toBe(false);
  operator.edit({ pod: { annotations: { [KEY]: "ours" } } });
  expect(isForced()).toBe(true);
});

describe("a rolling restart", () => {
  const [A, B] = ["A", "B"].map((name) => ({ name, value: "$(LATER)" }));
  const workload = (updateRevision, { env = [A, B], annotations = {}, labels = {} } = {}) => {
    const template = {
      metadata: { labels: { app: "db", ...labels }, annotations: { ours: "1", ...annotations } },
      spec: { containers: [{ name: "etcd", env }] },
    };
    return {
      kind: "StatefulSet",
      generation: 1,
      observedGeneration: 1,
      updateRevision,
      object: { metadata: {}, spec: { template } },
    };
  };
  const added = (name, value = { value: "1" }) => ({ env: [{ name, ...value }, A, B] });

  test.each([
    [true, "an annotation", { annotations: { [KEY]: "1" } }],
    [true, "a variable that nothing reads", added("STAKATER_ETCD_TRUST_BUNDLE_CONFIGMAP")],
    [false, "a variable of etcd", added("ETCD_LOG_LEVEL")],
    [false, "a variable of Go", added("GOMEMLIMIT")],
    [false, "a proxy", added("https_proxy")],
    [false, "a variable that the template refers to", added("LATER")],
    [false, "a variable from a Secret", added("STAMP", { valueFrom: { secretKeyRef: { name: "gone" } } })],
    [false, "an edit of a variable of the config", { env: [A, { name: "B", value: "2" }] }],
    [false, "the removal of a variable of the config", { env: [A] }],
    [false, "a stamp and another order", { env: [B, A], annotations: { [KEY]: "1" } }],
    [false, "an edit of an annotation of the config", { annotations: { ours: "2" } }],
    [false, "a label", { labels: { stamp: "1" } }],
  ])("continues (%s) after %s", (follows, _, change) => {
    const own = workload("1");
    expect(new FollowedTemplate({ ports: { report: {} } }, own.object, own).follow(workload("2", change))).toBe(
      follows,
    );
  });
});
