import "./world/hosts/commands";
import "./world/quick";

import { renderLocked } from "../../construct/locked-cluster";
import { ANY_NAME, givenSpec, plainSpec, Scenario, tlsSpec } from "./world";
import { CommandDriver, HostsDriver, PulumiDriver, SUPPLIED } from "./world/drivers";
import { GitOpsStory } from "./world/gitops";
import { preview, State, upWithoutPreview } from "./world/program";

/* Who gets in if the CA also signs for others, and through the HTTP gateway. */

jest.setTimeout(120_000);

const issuerRef = { kind: "ClusterIssuer", name: "company" };
const OWN = { client: { allowedNames: [] } };
const CHOOSE = /tls\.client\.allowedNames: must be set.*`client: \{ allowedNames: \[\] \}`.*allowedNames: "any"/;
const shared = (tls = {}) => tlsSpec(3, { tls: { issuerRef, ...tls } });
const isRestricted = ({ world }) => JSON.stringify(world.workload.applied).includes("--client-cert-allowed-hostname=");

async function running(spec) {
  const scenario = new Scenario(spec);
  scenario.world.certManager.addIssuer("ClusterIssuer", "company");
  await scenario.once(spec);
  return scenario;
}

describe("with a ClusterIssuer", () => {
  test("a new cluster admits only its own certificates, and keeps to that", async () => {
    const scenario = await running(shared());
    await scenario.checkQuiet(shared(), 1);
    await scenario.once(shared({ rotate: "1" }));
    await expect(scenario.once(tlsSpec(3, { tls: { issuer: {} } }))).rejects.toThrow(CHOOSE);
    expect([isRestricted(scenario), scenario.invariants.evictions]).toEqual([true, []]);
    scenario.verify();
  });

  test("an open cluster is not changed until the config chooses, also without a preview or a state", async () => {
    const scenario = await running(shared(ANY_NAME));
    const { faults, state, world } = scenario;
    const { written } = world.certManager;
    await expect(faults.run((ports) => upWithoutPreview(ports, shared(), state))).rejects.toThrow(CHOOSE);
    await expect(faults.run((ports) => preview(ports, shared(), new State()))).rejects.toThrow(CHOOSE);
    await scenario.checkQuiet(shared(ANY_NAME), 1);
    expect([isRestricted(scenario), world.certManager.written]).toEqual([false, written]);
    await scenario.once(shared(OWN));
    expect(isRestricted(scenario)).toBe(true);
    scenario.verify();
  });

  test("a cluster without TLS must choose", async () => {
    await expect((await running(plainSpec())).once(shared())).rejects.toThrow(CHOOSE);
  });

  test("the command does not stop a cluster that has got the default", async () => {
    const story = new GitOpsStory({ tls: { issuerRef } });
    const { authority } = story.world.certManager.issuers.get("Issuer/ca-a");
    story.world.certManager.addIssuer("ClusterIssuer", "company", { authority });
    await story.begin({ tls: { issuerRef } });
    expect([await story.update({ tls: { issuerRef } }), isRestricted(story)]).toEqual([false, true]);
  });
});

test("a new cluster must choose if the Issuer is Vault", async () => {
  const scenario = new Scenario(tlsSpec());
  scenario.world.certManager.addIssuer("Issuer", "ca-a", { type: "vault" });
  await expect(scenario.once(tlsSpec())).rejects.toThrow(/every certificate of Issuer ca-a \(vault\)/);
  expect(scenario.world.workload).toBeUndefined();
  await scenario.once(tlsSpec(3, { tls: { issuerRef: { name: "ca-a" }, ...OWN } }));
  expect(isRestricted(scenario)).toBe(true);
});

test("no lock file is written for supplied certificates until the config chooses", () => {
  const config = { tls: { secrets: givenSpec().tls.secrets } };
  const story = new GitOpsStory(config);
  expect(() => renderLocked(story.source(config), true)).toThrow(CHOOSE);
  expect(() => story.rendered(config)).toThrow(story.lock);
});

test.each([PulumiDriver, CommandDriver, HostsDriver])("%p asks about supplied certificates", async (Driver) => {
  const driver = await new Driver().begin();
  driver.supply({});
  expect((await driver.job({ tls: SUPPLIED })).exit).toBe(0);
  const { errors } = await driver.job({ tls: { ...SUPPLIED, client: undefined } });
  expect(errors).toEqual([expect.stringMatching(CHOOSE)]);
  expect((await driver.job({ tls: SUPPLIED }, { isPreview: true })).hasChanges).toBe(false);
});

describe("a user with the server certificate's common name", () => {
  const REFUSED = /common name must not be an etcd user/;
  const auth = { secretName: "etcd-root", enabled: true };

  function putRoot({ world }) {
    const data = { username: btoa("root"), password: btoa("example") };
    const metadata = { name: "etcd-root", namespace: "data", resourceVersion: "1" };
    world.secrets.set(metadata.name, { apiVersion: "v1", kind: "Secret", metadata, data });
  }

  test("is found if somebody has added it by hand, and the certificate can be renamed", async () => {
    const scenario = await Scenario.settled(tlsSpec());
    putRoot(scenario);
    await scenario.once(tlsSpec(3, { auth }));
    scenario.world.accounts.known.users.db = [];
    await expect(scenario.once(tlsSpec(3, { auth }))).rejects.toThrow(REFUSED);
    const certificates = [{ alias: "server", commonName: "etcd-server" }];
    const renamed = tlsSpec(3, { auth, tls: { issuerRef: { name: "ca-a" }, certificates } });
    await scenario.once(renamed);
    await scenario.checkQuiet(renamed, 1);
  });

  test("is found on hosts, and can be deleted", async () => {
    const driver = await new HostsDriver().begin();
    driver.supply({});
    await driver.job({ tls: SUPPLIED });
    const { world } = driver;
    world.etcdUser = { name: "root", password: "example" };
    world.accounts.known.users = { root: ["root"], db: ["root"] };
    const errors = async () => (await driver.job({ tls: SUPPLIED }, { isPreview: true })).errors;
    expect(await errors()).toEqual([expect.stringMatching(/certificates\.server = "db": .*common name must not be/)]);
    delete world.accounts.known.users.db;
    expect(await errors()).toEqual([]);
  });

  test("is found in a supplied certificate, and the gateway can be turned off", async () => {
    const driver = await new PulumiDriver().begin();
    putRoot(driver);
    driver.supply({ serverName: "root" });
    expect((await driver.job({ tls: SUPPLIED, auth })).errors).toEqual([expect.stringMatching(REFUSED)]);
    const extraArgs = { "enable-grpc-gateway": "false" };
    expect((await driver.job({ tls: SUPPLIED, auth, extraArgs })).errors).toEqual([]);
  });
});
