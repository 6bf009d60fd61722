import "./world/quick";
import { heldSecretName } from "../../config";
import { releaseTrustBundle } from "../../engine/certificates";
import { plainSpec } from "./world";
import { CLIENT_CHANGES, ClientStory } from "./world/client-story";

const PAUSE = { pauseCAChange: true };

/** The outside client still has the files of the old CA. */
async function paused(change = "another issuer"): Promise<ClientStory> {
  const story = await ClientStory.begin({ change, shapes: ["Deployment"] });
  story.world.clients.reloadOutside(story.spec("from"));
  await story.step(story.spec("to", PAUSE));
  return story;
}

async function complete(story: ClientStory, more = {}): Promise<void> {
  story.moveClients(story.spec("to"));
  await story.step(story.spec("to", {}, more));
}

test.each(Object.keys(CLIENT_CHANGES).filter((change) => !CLIENT_CHANGES[change]!.keepsCa))(
  "%s pauses between the two restarts of the members",
  async (change) => {
    const story = await paused(change);
    expect(story.restarts.members).toBe(3);
    await complete(story);
    expect(story.restarts.members).toBe(6);
    if (!story.transition.needsPause) expect(story.restarts.applications).toEqual([1]);
  },
);

test.each(["another issuer", "next generation of tls.issuer", "next generation of tls.ca", "other Secrets"])(
  "the pause of %s outlasts the certificates",
  async (change) => {
    const story = await paused(change);
    const { clients } = story.world;
    const { bundle } = clients.outside!;
    const quarter = change.includes("tls.ca") ? 90 : 22;
    for (let update = 0; update < 5; update++) {
      story.world.passTime(quarter);
      const { preview } = await story.step(story.spec("to", PAUSE));
      expect(preview.warnings.join()).toContain("pauses the CA rotation");
      // It gets renewed certificates, and goes on trusting the old CA alone.
      clients.reloadOutside(story.spec("to"));
      clients.outside = { ...clients.outside!, bundle };
    }
    await complete(story);
    expect(story.restarts.members).toBe(6);
  },
);

test.each(["another issuer", "next generation of tls.issuer", "next generation of tls.ca"])(
  "the pause of %s can be reverted",
  async (change) => {
    const story = await paused(change);
    await story.step(story.spec("from"));
    expect(story.restarts).toEqual({ members: 6, applications: [2] });
  },
);

test("members are added during a pause", async () => {
  const story = await paused();
  await story.step(story.spec("to", PAUSE, { replicas: 5 }));
  await complete(story, { replicas: 5 });
  expect(story.restarts.applications).toEqual([1]);
});

test("a snapshot is restored during a pause", async () => {
  const story = await paused();
  const backup = { schedule: "0 3 * * *", restore: { snapshot: "db-20260101T030000Z.db" } };
  await story.step(story.spec("to", PAUSE, { backup }));
  expect(story.world.jobs.restored).toBe(backup.restore.snapshot);
  await complete(story, { backup });
});

test("an application that fails later stops the end of the pause, but no update before", async () => {
  const story = await paused();
  story.world.clients.pods[0]!.pod.isBroken = true;
  await story.step(story.spec("to", PAUSE));
  await expect(complete(story)).rejects.toThrow("is not ready");
});

test("an application can still start with its previous Secret during the pause of another source", async () => {
  const { world } = await paused("an issuer to tls.ca");
  world.clients.hit("evict", 0);
  world.timeline.advance(60_000);
  expect(world.clients.pods.map(({ pod }) => pod.process !== undefined)).toEqual([true, true]);
});

test("TLS is removed during a pause", async () => {
  const story = await paused();
  Object.assign(story.world.clients, { applications: [], outside: undefined });
  await story.step(plainSpec());
  expect([...story.world.certManager.secrets.keys()]).toEqual([]);
});

test.each([true, false])("the copy of the server certificate is deleted (the pause goes on: %s)", async (goesOn) => {
  const story = await paused();
  story.world.certManager.loseSecret(heldSecretName(story.world.spec));
  if (goesOn) await story.step(story.spec("to", PAUSE));
  await complete(story);
  expect(story.restarts).toEqual({ members: 6, applications: [1] });
});

test("an application that cannot be restarted does not stop the pause", async () => {
  const story = await ClientStory.begin({ change: "another issuer", shapes: ["StatefulSet"] });
  story.world.clients.applications[0]!.settings = { updateStrategy: { type: "OnDelete" } };
  await story.step(story.spec("to", PAUSE));
  expect(story.restarts).toEqual({ members: 3, applications: [0] });
});

test("a destroy during a pause deletes the Secrets that the pause has kept", async () => {
  const story = await paused("tls.ca to tls.issuer");
  const spec = story.spec("to", PAUSE);
  const kept = [heldSecretName(spec), story.spec("from").tls.clients[0].secretName];
  const left = () => kept.filter((name) => story.world.certManager.secrets.has(name));
  expect(left()).toEqual(kept);
  await story.faults.run((ports) => {
    const list = async (...args) => (args[1] === "Pod" ? [] : ports.kube.list(...args));
    const kube = new Proxy(ports.kube, { get: (all, name) => (name === "list" ? list : all[name]) });
    return releaseTrustBundle({ ...ports, kube }, spec, story.state.trust.instance);
  });
  expect(left()).toEqual([]);
});
