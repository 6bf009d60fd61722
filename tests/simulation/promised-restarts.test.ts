import "./world/quick";
import { GitOpsStory } from "./world/gitops";
import { PRODUCTION, restoring, takeSnapshot } from "./world/gitops-loss";
import { PasswordStory } from "./world/password-story";

jest.setTimeout(120_000);

const RESTART = "restart the application deployment/orders";
const ORDERS = { name: "orders", restart: ["deployment/orders"] };
const WITH_CERTIFICATE = { replicas: 1, tls: { issuer: {}, clients: [ORDERS] } };
/** A restore of more members ends by adding them, which invalidates tokens once more. */
const WITH_PASSWORD = {
  ...PRODUCTION,
  replicas: 1,
  tls: { issuer: {}, clients: [{ ...ORDERS, commonName: "" }] },
  auth: { ...PRODUCTION.auth, users: [{ name: "orders", secretName: "orders" }] },
};

/** After its certificate was issued, so no update has restarted it yet. */
function deploy({ world }) {
  world.timeline.advance(5000);
  const application = world.clients.deploy("orders", "Deployment", "db-client-orders-cert");
  world.timeline.advance(60_000);
  return application;
}

/** The pods that have signed in before the last member started. */
function withOldToken({ world }, { pods }) {
  const last = Math.max(...world.raft.members.map(({ process }) => process.servingFrom));
  return pods.filter(({ process }) => !(process?.startedAt > last)).map(({ name }) => name);
}

describe("with a lock file", () => {
  async function running(config = WITH_PASSWORD) {
    const story = new GitOpsStory({ replicas: 1 });
    story.world.data.matters = true;
    for (const [name, username] of Object.entries({ admin: "root", orders: "orders" })) {
      const data = { username: btoa(username), password: btoa("hush") };
      story.world.secrets.set(name, { kind: "Secret", metadata: { name, resourceVersion: "1" }, data });
    }
    await story.begin({ replicas: 1 });
    await story.update(config);
    return { story, snapshot: takeSnapshot(story), application: deploy(story) };
  }

  test("an application that has the current files is left alone", async () => {
    const { story, application } = await running(WITH_CERTIFICATE);
    await story.finish({ ...WITH_CERTIFICATE, settings: { quota: "1Gi" } });
    expect([story.lines.join("\n").includes(RESTART), application.restarts]).toEqual([false, 0]);
  });

  test("an application with a password restarts after a restore", async () => {
    const { story, snapshot, application } = await running();
    await story.update(restoring(WITH_PASSWORD, snapshot));
    expect(story.steps).toContain(RESTART);
    expect([application.restarts, withOldToken(story, application)]).toEqual([1, []]);
    story.verify();
  });

  test.each([
    ["one restart serves both", false],
    ["it restarts, although its pods have got the certificate before the restore", true],
  ])("if it also needs a renewed certificate, %s", async (_, isEvicted) => {
    const { story, snapshot, application } = await running();
    story.world.certManager.renew("db-client-orders-cert");
    story.world.timeline.advance(90_000);
    story.rejects = (change) => {
      if (isEvicted && change === "stop the members") for (const pod of [...application.pods]) application.evict(pod);
      return false;
    };
    await story.update(restoring(WITH_PASSWORD, snapshot));
    expect(story.steps.filter((step) => step === RESTART)).toHaveLength(1);
    expect([application.restarts, withOldToken(story, application)]).toEqual([1, []]);
    story.verify();
  });

  test.each([
    { kind: "kill-after", at: "delete PersistentVolumeClaim data-db-0" },
    { kind: "kill-before", at: "apply Deployment orders" },
    { kind: "kill-after", at: "apply Deployment orders" },
    { kind: "kill-before", after: "apply Deployment orders", at: "apply ConfigMap db-ledger" },
  ])("it restarts once if the restore is killed: %j", async (kill) => {
    const { story, snapshot, application } = await running();
    story.disturb([kill]);
    await story.finish(restoring(WITH_PASSWORD, snapshot));
    expect([story.failures, application.restarts, withOldToken(story, application)]).toEqual([["killed"], 1, []]);
  });
});

describe("with Pulumi", () => {
  const labelled = (secretLabels) => ({ commonMetadata: { labels: secretLabels } });

  test("what somebody else adds to a Certificate restarts nothing, but what the config removes does", async () => {
    const story = await PasswordStory.begin({ replicas: 1 });
    const spec = story.spec(labelled({ team: "a" }));
    await story.once(spec);
    const { certManager, clients, timeline } = story.world;
    clients.applications.length = 0;
    timeline.advance(5000);
    clients.deploy("web", "Deployment", "db-client-web-cert");
    timeline.advance(60_000);
    const live = certManager.certificates.get("db-client-web-cert");
    const secretTemplate = { ...live.spec.secretTemplate, annotations: { "example.com/copy": "true" } };
    certManager.certificates.set("db-client-web-cert", { ...live, spec: { ...live.spec, secretTemplate } });
    expect((await story.once(spec)).planned).toEqual([]);
    expect((await story.once(story.spec())).planned).toContain("restart the application deployment/web");
  });
});
