import "./world/hosts/commands";
import "./world/quick";
import { UNKNOWN } from "../../components/providers/base";
import { EngineKilled, plainSpec, Scenario, tlsSpec } from "./world";
import { offeredEntries, troubleOf } from "./world/client-promise";
import { CA_A, CA_B } from "./world/client-story";
import { CommandDriver, HostsDriver, PulumiDriver, SUPPLIED } from "./world/drivers";
import { upWithoutPreview } from "./world/program";
import { ANY_NAME } from "./world/specs";

const LOCKOUT = "ETCD_CLIENT_LOCKOUT";
const SECRET = "db-client-checkout-cert";

function config(issuer, entry = {}, { acceptChanges, ...tls } = {}) {
  return { tls: { ...issuer, clients: [{ name: "checkout", ...entry }], ...tls }, acceptChanges };
}

describe.each([
  ["Pulumi", PulumiDriver],
  ["the command", CommandDriver],
])("with %s", (_, Driver) => {
  async function running(deploys = true) {
    const driver = await new Driver().begin();
    expect(await driver.job(config(CA_A))).toMatchObject({ exit: 0 });
    const { clients, timeline } = driver.world;
    const application = deploys ? clients.deploy("checkout", "Deployment", SECRET, 1) : undefined;
    timeline.advance(30_000);
    const trouble = () => troubleOf(driver.world, application, tlsSpec(3, config(CA_A)));
    return { driver, trouble, restarts: () => driver.scenario.invariants.evictions.length };
  }

  test("a CA rotation stops for a workload that it would cut off, and the line in the error saves it", async () => {
    const { driver, trouble, restarts } = await running();
    const before = restarts();
    const { exit, errors } = await driver.job(config(CA_B));
    expect([exit, restarts(), trouble()]).toEqual([LOCKOUT, before, []]);
    const [, list] = /add `restart: (\[.*?\])` to etcd:tls.clients\[checkout\]/.exec(errors.join());
    expect(await driver.job(config(CA_B, { restart: JSON.parse(list) }))).toMatchObject({ exit: 0, warnings: [] });
    expect(trouble()).toEqual([]);
  });

  test("an accepted loss counts for one update, also if the entry stays or a revert brings it back", async () => {
    const { driver, trouble } = await running();
    driver.world.clients.excuses = () => true;
    const acceptChanges = offeredEntries((await driver.job(config(CA_B))).errors.join());
    expect(acceptChanges).toEqual(["deployment/checkout"]);
    const accepted = config(CA_B, {}, { acceptChanges });
    expect(await driver.job(accepted)).toMatchObject({ exit: 0, warnings: [] });
    expect(trouble()).not.toEqual([]);
    expect(await driver.job(accepted)).toMatchObject({ exit: 0, warnings: [] });

    const { exit, errors } = await driver.job(config(CA_A, {}, { acceptChanges }));
    expect([exit, offeredEntries(errors.join())]).toEqual([LOCKOUT, ["deployment/checkout/2"]]);
    const again = config(CA_A, {}, { acceptChanges: ["deployment/checkout/2"] });
    expect(await driver.job(again)).toMatchObject({ exit: 0 });
    expect(await driver.job(accepted)).toMatchObject({ exit: LOCKOUT });
  });

  test("an entry without pods stops a CA rotation, but not the pause and its end", async () => {
    const { driver } = await running(false);
    const { exit, errors } = await driver.job(config(CA_B));
    expect([exit, offeredEntries(errors.join())]).toEqual([LOCKOUT, ["client/checkout"]]);
    expect(await driver.job(config(CA_B, { reloads: true }), { isPreview: true })).toMatchObject({ exit: 0 });
    expect(await driver.job(config(CA_B, {}, { pauseCAChange: true }))).toMatchObject({ exit: 0 });
    // Its application may already have a certificate of the new CA.
    expect(await driver.job(config(CA_A), { isPreview: true })).toMatchObject({ exit: LOCKOUT });
    expect(await driver.job(config(CA_B))).toMatchObject({ exit: 0, warnings: [] });
  });
});

async function withApplication(tls = CA_A, prepare = () => {}) {
  const spec = (...rest) => tlsSpec(1, config(...rest));
  const scenario = new Scenario(spec(tls));
  prepare(scenario.world.certManager);
  await scenario.until(spec(tls));
  const application = scenario.world.clients.deploy("checkout", "Deployment", SECRET, 1);
  scenario.world.timeline.advance(30_000);
  return { scenario, spec, trouble: () => troubleOf(scenario.world, application, spec(tls)) };
}

test("a removed client and a new generation need no acceptance", async () => {
  const { scenario, spec } = await withApplication();
  scenario.world.clients.excuses = () => true;
  const { warnings } = await scenario.once(spec(CA_A, { generation: 2 }));
  expect(warnings).toContainEqual(expect.stringMatching(/^deployment\/checkout will lose access.*new certificate/));
  const removed = await scenario.once(tlsSpec(1));
  expect([...removed.preview.warnings, ...removed.warnings].join()).not.toContain("lose access");
});

test("an accepted update that is killed goes on with the same entry", async () => {
  for (let change = 0; change < 24; change += 3) {
    const { scenario, spec } = await withApplication();
    scenario.world.clients.excuses = () => true;
    const accepted = spec(CA_B, {}, { acceptChanges: ["deployment/checkout"] });
    scenario.disturb([{ kind: "kill-before", change, call: 0, choice: 0 }]);
    await expect(scenario.once(accepted)).rejects.toBeInstanceOf(EngineKilled);
    scenario.world.timeline.advance(60_000);
    await scenario.once(accepted);
    scenario.checkReached(accepted);
  }
});

test("a repair needs no acceptance", async () => {
  const { scenario, spec } = await withApplication();
  const { certManager, clients } = scenario.world;
  clients.excuses = () => true;
  certManager.renewCa(certManager.issuers.get("Issuer/ca-a"));
  scenario.world.passTime(65);
  const { preview } = await scenario.once(spec(CA_A));
  expect(preview.notes.join()).toContain("a repair");
  scenario.checkReached(spec(CA_A));
});

test("an issuer that hides a new CA is refused before any member gets it", async () => {
  const vault = { issuerRef: { name: "vault", kind: "Issuer" }, ...ANY_NAME };
  const { scenario, spec, trouble } = await withApplication(vault, (all) =>
    all.addIssuer("Issuer", "vault", { type: "vault" }),
  );
  const { certManager } = scenario.world;
  certManager.renewCa(certManager.issuers.get("Issuer/vault"));
  await expect(scenario.once(spec(vault, {}, { rotate: "1" }))).rejects.toThrow(/deployment\/checkout would lose/);
  expect([trouble(), scenario.invariants.broken]).toEqual([[], []]);
  await scenario.once(spec(vault, { restart: ["deployment/checkout"] }, { rotate: "1" }));
  expect(trouble()).toEqual([]);
});

test("without a preview, a NetworkPolicy is refused before it is written", async () => {
  const { faults, state, world } = await Scenario.settled(plainSpec(1, { createNamespace: false }));
  const containers = [{ env: [{ name: "ETCD", value: "http://db.data.svc:2379" }] }];
  world.otherPods.push({
    kind: "Pod",
    metadata: { name: "shop", namespace: "data", labels: { app: "shop" } },
    spec: { containers },
  });
  const admitting = (app) =>
    plainSpec(1, { createNamespace: false, networkPolicy: { clients: [{ podSelector: { matchLabels: { app } } }] } });
  const update = (spec) => faults.run((ports) => upWithoutPreview(ports, spec, state));
  state.showsSpec = true;
  await update(plainSpec(1, { createNamespace: false }));
  await expect(update(admitting("other"))).rejects.toThrow(/^etcd:networkPolicy: pod\/shop may lose access/);
  expect(state.dynamic.resources.get("identity ").inputs.__reach).not.toHaveProperty("networkPolicy");
  await update(admitting("shop"));
});

test("a misspelt entry accepts nothing, and the refusal points to it", async () => {
  const { scenario, spec } = await withApplication();
  const update = scenario.once(spec(CA_B, {}, { acceptChanges: ["deployment/chekout"] }));
  await expect(update).rejects.toThrow(/add "deployment\/checkout".*Check the spelling of deployment\/chekout/);
});

test("a user that is renamed without its certificate stops the update, and one that is removed does not", async () => {
  const spec = (...names) => {
    const users = names.map((name) => ({ name, permissions: [{ prefix: "/" }] }));
    return tlsSpec(1, { ...config(CA_A, { reloads: true }), auth: { secretName: "root", enabled: true, users } });
  };
  const scenario = new Scenario(spec("checkout"));
  const data = { username: btoa("root"), password: btoa("secret") };
  scenario.world.secrets.set("root", { kind: "Secret", metadata: { name: "root", resourceVersion: "1" }, data });
  await scenario.until(spec("checkout"));
  await expect(scenario.once(spec("chekout"))).rejects.toThrow("client/checkout would lose access");
  await scenario.once(spec());
  expect(Object.keys(scenario.world.accounts.known.users)).toEqual(["root"]);
});

test("a list of allowed names stops for a client of the HTTP gateway", async () => {
  const spec = (client) => tlsSpec(1, config(CA_A, { commonName: "", reloads: true }, { client }));
  const scenario = await Scenario.settled(spec({}));
  await expect(scenario.once(spec({ allowedNames: [] }))).rejects.toThrow(/client\/checkout may lose.*HTTP gateway/);
  expect((await scenario.once(spec({ allowedNames: "any" }))).recorded).toEqual([]);
});

test("on hosts, a new CA stops for an entry of tls.clients, in the preview that does not know the CA yet", async () => {
  const driver = await new HostsDriver().begin();
  const job = (tls, more, isPreview = false) => {
    const applications = { "client-patroni": {} };
    return driver.job({ tls: { ...SUPPLIED, ...tls } }, { more: { applications, ...more }, isPreview });
  };
  driver.supply({ ca: "first" });
  expect(await job()).toMatchObject({ exit: 0 });
  const early = { ca: UNKNOWN, leaves: UNKNOWN };
  expect(await job({}, early, true)).toMatchObject({ exit: 0 });
  expect(await job({}, { ...early, ownCaKey: UNKNOWN }, true)).toMatchObject({ exit: LOCKOUT });

  driver.supply({ ca: "second" });
  const { exit, errors } = await job();
  expect([exit, offeredEntries(errors.join())]).toEqual([LOCKOUT, ["client/patroni"]]);
  expect(errors.join()).not.toContain("`restart");
  expect(await job({ pauseCAChange: true })).toMatchObject({ exit: 0 });
  expect(await job()).toMatchObject({ exit: 0 });

  const access = { hosts: [], acceptChanges: ["client/patroni"] };
  driver.supply({ ca: "third" });
  expect(await job({}, { access })).toMatchObject({ exit: 0 });
  driver.supply({ ca: "fourth" });
  expect(await job({}, { access })).toMatchObject({ exit: LOCKOUT });
});
