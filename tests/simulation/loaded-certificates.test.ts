import "./world/hosts/commands";
import "./world/quick";
import { CA_A } from "./world/client-story";
import { CommandDriver, DAY_MS, HostsDriver, PulumiDriver, SUPPLIED } from "./world/drivers";
import { authority, issue } from "./world/leaves";
import { BEGINNING } from "./world/timeline";

/* The scheduled job, and an application with neither `restart` nor `reloads`. */

const GREEN = { exit: 0, warnings: [] };
const having = (entry = {}) => ({ tls: { ...CA_A, clients: [{ name: "app", ...entry }] } });

describe.each([PulumiDriver, CommandDriver])("%p", (Driver) => {
  /** Returns two weeks before the application's first certificate expires. */
  async function untilRed(isSeen) {
    const driver = await new Driver().begin();
    const { world } = driver;
    await driver.job(having());
    if (isSeen) world.clients.deploy("app", "Deployment", "db-client-app-cert");
    world.timeline.advance(30_000);
    world.passTime(75);
    expect(await driver.job(having())).toMatchObject(GREEN);
    world.passTime(2);
    const { exit, errors } = await driver.job(having());
    expect([exit, errors.length]).toEqual(["ETCD_OUTAGE_NEAR", 1]);
    return { driver, world, message: errors[0] };
  }

  test.each(["restarted", "declared"])("fails until its workload is %s, and it keeps its access", async (how) => {
    const { driver, world, message } = await untilRed(true);
    expect(message).toMatch(/Add "deployment\/app" to `restart`.*rollout restart deployment\/app`/);
    const application = world.clients.find("Deployment", "app");
    if (how === "restarted") application.change({ ...application.template, metadata: { annotations: { at: "now" } } });
    world.timeline.advance(120_000);
    const config = having(how === "declared" ? { restart: ["deployment/app"] } : {});
    expect((await driver.job(config)).exit).toBe(0);
    expect(await driver.job(config)).toMatchObject(GREEN);
    const current = world.certManager.secrets.get("db-client-app-cert").certificate;
    expect(new Set(application.pods.map(({ process }) => process.leaf))).toEqual(new Set([current]));
  });

  test("fails for one that runs elsewhere until its restart is confirmed, and again after the next renewal", async () => {
    const { driver, world, message } = await untilRed(false);
    const [, name, key, value] = /annotate --overwrite secret (\S+) (\S+)=(\w+)`/.exec(message);
    const secret = world.certManager.secrets.get(name);
    const annotations = { ...secret.object.metadata.annotations, [key]: value };
    const object = { ...secret.object, metadata: { ...secret.object.metadata, annotations } };
    world.certManager.secrets.set(name, { ...secret, object });
    expect(await driver.job(having())).toMatchObject(GREEN);
    world.passTime(60);
    expect((await driver.job(having())).exit).toBe("ETCD_OUTAGE_NEAR");
    expect(await driver.job(having({ reloads: true }))).toMatchObject({ exit: 0 });
  });
});

describe("on hosts", () => {
  const TLS = { tls: SUPPLIED };
  const signer = authority("corp", 0, BEGINNING - 100 * DAY_MS);

  /** The program has issued the application a certificate for 30 days on this day. */
  const issuedOn = (day) => {
    const { certificate } = issue(signer, { commonName: "app", duration: "720h" }, 7 + day, BEGINNING + day * DAY_MS);
    return { more: { issuedWith: "tls.ca", applications: { "client-app": { generation: 1, certificate } } } };
  };

  test("fails from two weeks before a replaced certificate expires, until the restart is confirmed or declared", async () => {
    const driver = await new HostsDriver().begin();
    const { world } = driver;
    driver.supply({});
    await driver.job(TLS, issuedOn(0));
    world.passTime(10);
    expect((await driver.job(TLS, issuedOn(10))).exit).toBe(0);
    const early = await driver.job(TLS, issuedOn(10));
    expect(early).toMatchObject(GREEN);
    expect(early.plan.join()).toContain("If it still uses the previous one");
    world.passTime(7);
    const { exit, errors } = await driver.job(TLS, issuedOn(10));
    expect(exit).toBe("ETCD_OUTAGE_NEAR");
    world.machines[1].files.set(/`sudo touch '?([^'`]+)'?` on one of the hosts/.exec(errors.join())[1], "");
    expect(await driver.job(TLS, issuedOn(10))).toMatchObject(GREEN);
    expect((await driver.job(TLS, { ...issuedOn(10), isPreview: true })).hasChanges).toBe(false);
    world.passTime(10);
    const again = await driver.job(TLS, issuedOn(27));
    expect(again.exit).toBe("ETCD_OUTAGE_NEAR");
    world.machines[0].files.set(/`sudo touch '?([^'`]+)'?` instead/.exec(again.errors.join())[1], "");
    expect(await driver.job(TLS, issuedOn(27))).toMatchObject(GREEN);
    world.passTime(17);
    expect((await driver.job(TLS, issuedOn(44))).exit).toBe(0);
  });
});
