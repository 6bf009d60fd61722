import "./world/hosts/commands";
import "./world/quick";
import { killEverywhere } from "./world";
import { CA_A } from "./world/client-story";
import { HostsDriver, SUPPLIED } from "./world/drivers";
import { GitOpsStory } from "./world/gitops";
import { loseCluster, PRODUCTION, restoring, withSnapshot } from "./world/gitops-loss";
import { authority, issue } from "./world/leaves";
import { Thief } from "./world/revocation";
import { BEGINNING } from "./world/timeline";

jest.setTimeout(120_000);

const steal = ({ world }, name) => new Thief(world, world.certManager.secrets.get(name).certificate);

describe.each(["kubectl", "argo"])("the command with %s", (pipeline) => {
  const config = (...clients) => ({ ...PRODUCTION, tls: { ...CA_A, clients } });
  const [ORDERS, NEXT] = [{ name: "orders" }, { name: "orders", generation: 2 }];

  test.each([[[]], [[NEXT]]])("revokes for good, also if the cluster is lost and restored: %j", async (clients) => {
    const { story, snapshot } = await withSnapshot(config(ORDERS), { pipeline });
    const thief = steal(story, "db-client-orders-cert");
    const before = story.invariants.evictions.length;
    expect(thief.reads).toBe(true);
    await story.finish(config(...clients));
    thief.expectShutOut();
    expect(story.invariants.evictions.length - before).toBe(3);
    loseCluster(story);
    await story.finish(restoring(config(...clients), snapshot));
    thief.expectShutOut();
  });

  test("finishes a revocation that was killed, although the commit is reverted", async () => {
    const [from, to] = [ORDERS, NEXT].map((client) => ({ replicas: 1, tls: { ...CA_A, clients: [client] } }));
    await killEverywhere(async (kill) => {
      const story = await GitOpsStory.running(from, { pipeline });
      const thief = steal(story, "db-client-orders-cert");
      story.disturb([kill]);
      await story.finish(to, from);
      if (story.world.configMaps.has("db-revocations")) thief.expectShutOut();
      else expect(steal(story, "db-client-orders-cert").certificate).toBe(thief.certificate);
      return story;
    }, 7);
  });
});

describe("on hosts", () => {
  const TLS = { tls: SUPPLIED };
  const signer = authority("corp", 0, BEGINNING - 100 * 86_400_000);
  const leaf = (serial) => issue(signer, { commonName: "orders" }, serial, BEGINNING).certificate;
  const having = (generation) => ({
    more: {
      issuedWith: "tls.ca",
      applications: generation && { "client-orders": { generation, certificate: leaf(generation + 5) } },
    },
  });

  async function begin() {
    const driver = await new HostsDriver().begin();
    driver.supply({});
    await driver.job(TLS, having(1));
    const thief = new Thief(driver.world, leaf(6));
    expect(thief.reads).toBe(true);
    return { driver, thief, before: driver.scenario.invariants.evictions.length };
  }

  test.each([undefined, 2])("generation %s ends the watch of a copy with one rolling restart", async (generation) => {
    const { driver, thief, before } = await begin();
    const { exit, plan } = await driver.job(TLS, having(generation));
    expect(exit).toBe(0);
    expect(plan.join("\n")).toMatch(/revoke the old client-orders.*Rolling restart 1 of 1/s);
    thief.expectShutOut();
    expect(driver.scenario.invariants.evictions.length - before).toBe(3);
    expect(await driver.job(TLS, { ...having(generation), isPreview: true })).toMatchObject({ hasChanges: false });
    expect((await driver.job(TLS, having(1))).errors.join()).toMatch(/generation.*Set it to 2/);
    thief.expectShutOut();
    driver.scenario.verify();
  });

  test("the plan that removes a host also has the revocation", async () => {
    const { driver, thief } = await begin();
    driver.hosts.pop();
    const { exit, plan } = await driver.job(TLS, having());
    expect(exit).toBe(0);
    expect(plan.join("\n")).toMatch(/revoke the old client-orders.*other changes are planned/s);
    thief.expectShutOut();
  });

  test("root's supplied certificate is revoked", async () => {
    const { driver } = await begin();
    const thief = new Thief(driver.world, driver.supplied.leaves.client.certificate);
    const next = { tls: { ...SUPPLIED, certificates: [{ alias: "client", generation: 2 }] } };
    const more = { applications: having(1).more.applications };
    expect((await driver.job(next, { more })).errors.join()).toMatch(/certificates\.client.*with a new key/);
    driver.supply({});
    expect(await driver.job(next, { more })).toMatchObject({ exit: 0 });
    thief.expectShutOut();
    driver.scenario.verify();
  });

  test("a host that has lost its files gets the list before its member starts", async () => {
    const { driver, thief } = await begin();
    await driver.job(TLS, having());
    thief.expectShutOut();
    driver.world.machines[1].reimage();
    expect(await driver.job(TLS, having())).toMatchObject({ exit: 0 });
    expect(driver.world.raft.members.filter(({ process }) => process)).toHaveLength(3);
    thief.expectShutOut();
  });

  test("a killed revocation is finished by the next update", async () => {
    await killEverywhere(async (kill) => {
      const { driver, thief } = await begin();
      driver.scenario.disturb([kill]);
      const { exit } = await driver.job(TLS, having(2));
      driver.world.timeline.advance(60_000);
      expect(await driver.job(TLS, having(2))).toMatchObject({ exit: 0 });
      thief.expectShutOut();
      driver.scenario.verify();
      return { failures: exit === 0 ? [] : ["killed"] };
    }, 9);
  });
});
