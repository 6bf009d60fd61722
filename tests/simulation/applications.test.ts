import "./world/quick";
import * as fc from "fast-check";
import { EngineKilled, Tally } from "./world";
import { SHAPES } from "./world/application";
import { CLIENT_CHANGES, ClientStory, clientSchedule } from "./world/client-story";
import { refresh } from "./world/program";
import { outcomeOf, report } from "./world/search";

const NEW_CA = "another issuer";
const begin = (change = NEW_CA): Promise<ClientStory> => ClientStory.begin({ change, shapes: ["Deployment"] });
const restarting = (...restart: string[]) => ({ clients: [{ name: "app0", restart }] });

test.each(Object.keys(CLIENT_CHANGES).filter((change) => !CLIENT_CHANGES[change]!.needsPause))(
  "%s restarts each application once",
  async (change) => {
    const story = await ClientStory.begin({ change, shapes: [...SHAPES], habits: { datesBackHours: 24 } });
    await story.step(story.spec("to"));
    expect(story.restarts).toEqual({ members: story.transition.keepsCa ? 0 : 6, applications: [1, 1, 1, 1] });
  },
);

test("the check can fail: an application whose loss is accepted is cut off", async () => {
  const story = await begin();
  await story.once(story.spec("to", { clients: [{ name: "app0" }] }, { acceptChanges: ["deployment/app0"] }));
  expect(() => story.verify()).toThrow(/app0-0 refuses the certificate of db-.*refuses the certificate of app0-0/s);
});

test("declaring an application or the pause restarts nothing", async () => {
  const story = await begin();
  for (const tls of [{ clients: [{ name: "app0" }] }, {}, { pauseCAChange: true }, {}])
    await story.step(story.spec("from", tls));
  expect(story.restarts).toEqual({ members: 0, applications: [0] });
});

describe.each(SHAPES)("an application that does not become ready (%s)", (shape) => {
  async function stopped(): Promise<ClientStory> {
    const story = await ClientStory.begin({ change: NEW_CA, shapes: [shape] });
    story.world.clients.applications[0]!.isBroken = true;
    await expect(story.once(story.spec("to"))).rejects.toThrow(/is not ready.*still trust the old and the new CA/);
    expect(story.restarts).toEqual({ members: 3, applications: [1] });
    return story;
  }

  test("stops every update until it is ready", async () => {
    const story = await stopped();
    await expect(story.once(story.spec("to"))).rejects.toThrow("is not ready");
    story.world.clients.applications[0]!.mend();
    story.world.timeline.advance(30_000);
    await story.step(story.spec("to"));
    expect(story.restarts).toEqual({ members: 6, applications: [1] });
  });

  test("lets a pause end the update, so that a fix in the same program reaches it", async () => {
    const story = await stopped();
    await expect(story.once(story.spec("to"))).rejects.toThrow("set etcd:tls.pauseCAChange to true with the fix");
    const { warnings } = await story.step(story.spec("to", { pauseCAChange: true }));
    expect(warnings.join()).toContain("is not ready");
    story.world.clients.applications[0]!.mend();
    story.world.timeline.advance(120_000);
    await story.step(story.spec("to"));
    expect(story.restarts).toEqual({ members: 6, applications: [1] });
  });

  test.each([false, true])("lets a revert go back (stays broken: %s)", async (isBroken) => {
    const story = await stopped();
    story.world.clients.applications[0]!.isBroken = isBroken;
    const { planned, recorded } = await story.once(story.spec("from"));
    // The preview cannot tell whether Pulumi or the engine will put the Certificates back.
    const steps = planned.filter((step) => !/^(restore|reissue) Certificate/.test(step));
    // A restart that the update has given up waiting for is not recorded as done.
    expect(recorded).toEqual(steps.filter((step) => !(isBroken && step.startsWith("restart the application"))));
    story.checkReached(story.spec("from"));
    await story.checkQuiet(story.spec("from"), 1);
    story.verify();
    expect(story.restarts).toEqual({ members: 6, applications: [2] });
  });
});

test("a renewal reaches members that an interrupted update has left on the copy of the server certificate", async () => {
  const story = await begin("another issuer");
  story.disturb([{ kind: "kill-after", after: "copy the new server certificate", at: "apply StatefulSet" }]);
  await expect(story.once(story.spec("to"))).rejects.toBeInstanceOf(EngineKilled);
  story.world.certManager.renew("db-server-cert");
  story.world.timeline.advance(10_000);
  await story.once(story.spec("to"));
  story.checkReached(story.spec("to"));
  story.verify();
});

test("a rotation waits for an application that is not ready for a moment", async () => {
  const story = await begin("rotation");
  const { clients } = story.world;
  clients.breakOne(0, 60_000);
  clients.hit("evict", 0);
  await story.once(story.spec("to"));
  expect(clients.pods.map(({ application, pod }) => pod.template === application.template)).toEqual([true, true]);
});

test("trustHoldsUntil counts the certificate that an application has loaded", async () => {
  const story = await begin();
  const { world, state } = story;
  const start = world.now();
  const daysLeft = (): number =>
    Math.round((Date.parse(state.dynamic.outputs("membership")!.trustHoldsUntil) - start) / 86_400_000);
  expect(daysLeft()).toBe(90);
  world.passTime(65);
  await story.faults.run((ports) => refresh(ports, state));
  expect(daysLeft()).toBe(90);
  await story.step(story.spec("from"));
  expect(daysLeft()).toBe(150);
});

test.each(["renewal", "a CA renewed with its key"])(
  "regular updates keep an application connected for over a year after %s",
  async (change) => {
    const story = await begin(change);
    story.world.certManager.issuers.get("Issuer/ca-a")!.habits = { keepsKey: true };
    for (let days = 0; days < 400; days += 25) {
      await story.step(story.spec("from"));
      story.world.passTime(25);
    }
    expect(story.restarts.applications[0]).toBeLessThanOrEqual(9);
  },
);

describe("the preview", () => {
  test("notes a new workload that does not exist, and goes on", async () => {
    const story = await begin();
    const { preview } = await story.step(story.spec("to", restarting("deployment/app0", "daemonset/later")));
    expect(preview.notes.join()).toMatch(/daemonset\/later.*does not exist/s);
  });

  test("refuses a new CA with a misspelt name", async () => {
    const story = await begin();
    await expect(story.once(story.spec("to", restarting("deployment/ap0")))).rejects.toThrow(
      "Did you mean `deployment/app0`",
    );
    story.verify();
  });

  test("refuses a missing permission", async () => {
    const story = await begin();
    story.world.forbidden.add("patch deployments");
    await expect(story.once(story.spec("to"))).rejects.toThrow(/patch.*deployments/);
    story.verify();
  });

  test("refuses a new CA with OnDelete, and only warns for a rotation", async () => {
    const story = await ClientStory.begin({ change: NEW_CA, shapes: ["StatefulSet"] });
    story.world.clients.applications[0]!.settings = { updateStrategy: { type: "OnDelete" } };
    await expect(story.once(story.spec("to"))).rejects.toThrow("its update strategy is OnDelete");
    const { preview } = await story.step(story.spec("from", { rotate: "1" }));
    expect(preview.warnings.join()).toContain("OnDelete");
    expect(story.restarts).toEqual({ members: 0, applications: [0] });
  });
});

test("an application that recovers after the update has given up on it needs no further update", async () => {
  const faults = [{ kind: "application-unready", after: "update 1", choice: 39 }];
  const shapes = ["Deployment", "Deployment"];
  const story = await ClientStory.begin({ change: "rotation", shapes, pods: 2, durations: [11], faults });
  (await story.live()).verify();
  expect(story.restarts.applications).toEqual([1, 1]);
});

test("a declared application can always connect, under faults", async () => {
  const tally = new Tally("applications");
  const property = fc.property(clientSchedule, async (drawn) => {
    const story = await (await ClientStory.begin(drawn)).live();
    tally.add(story);
    story.verify();
  });
  const details = await outcomeOf(property, 40);
  tally.write();
  if (details.failed) throw new Error(report("applications", details, [JSON.stringify(details.counterexample?.[0])]));
}, 3_600_000);

test("the end of a pause waits for pods that still mount the Secret of the old source", async () => {
  const story = await ClientStory.begin({
    change: "tls.ca to tls.issuer",
    shapes: ["StatefulSet"],
    replicas: 3,
    pods: 2,
    durations: [0, 27, 5],
    faults: [
      { kind: "application-crash", after: "update 1", choice: 0 },
      { kind: "application-unready", after: Array(3).fill("apply StatefulSet db"), ms: 160, choice: 23 },
    ],
  });
  expect((await story.live()).invariants.broken).toEqual([]);
});
