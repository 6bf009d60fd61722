import "./world/quick";
import { Scenario } from "./world";
import { CA_A, CA_B } from "./world/client-story";
import { CommandDriver, PulumiDriver } from "./world/drivers";
import { Deployment, DynamicState } from "./world/pulumi";
import { ANY_NAME, tlsSpec } from "./world/specs";

const APP = { clients: [{ name: "app", restart: ["deployment/app"] }] };
const issuerOf = ({ world }, name) => world.certManager.issuers.get(`Issuer/${name}`);

/** A CA as in cert-manager's guide: its Certificate has no rotation policy. */
function withDefaults(driver, name, caCertificate = {}) {
  issuerOf(driver, name).caCertificate = caCertificate;
}

/** Does what the command in the message does. */
function follow(driver, errors) {
  const [, name] = /patch certificate (\S+)-key .*"rotationPolicy":"Never"/.exec(errors.join());
  issuerOf(driver, name).habits = { keepsKey: true };
}

describe.each([PulumiDriver, CommandDriver])("%p", (Driver) => {
  test.each([
    ["TLS is added", undefined, CA_B, "tls.issuerRef.name"],
    ["the issuer changes", CA_A, CA_B, "tls.issuerRef.name"],
    ["one certificate moves", CA_A, { ...CA_A, certificates: [{ alias: "peer", ...CA_B }] }, "[peer].issuerRef.name"],
    ["it signs the CA of tls.issuer", CA_A, { issuer: CA_B, ...ANY_NAME }, "tls.issuer.issuerRef.name"],
  ])("refuses a CA that will get a new key if %s, until it keeps its key", async (_, from, to, path) => {
    const driver = await new Driver().begin();
    if (from) await driver.job({ tls: from });
    withDefaults(driver, "ca-b");
    const { world, invariants } = driver.scenario;
    const changes = () => [invariants.evictions.length, world.certManager.written, world.configMaps.size];
    const before = changes();
    const { exit, errors } = await driver.job({ tls: to });
    expect([exit, errors.join()]).toEqual(["ETCD_CERTIFICATE_UNUSABLE", expect.stringContaining(`${path} = "ca-b"`)]);
    expect(changes()).toEqual(before);
    follow(driver, errors);
    expect(await driver.job({ tls: to })).toMatchObject({ exit: 0 });
  });

  test("finishes its work on a cluster that has such a CA, and fails until the CA keeps its key", async () => {
    const driver = await new Driver().begin();
    const { world } = driver;
    await driver.job({ tls: { ...CA_A, ...APP } });
    world.clients.deploy("app", "Deployment", "db-client-app-cert");
    withDefaults(driver, "ca-a");
    const config = { tls: { ...CA_A, ...APP }, settings: { quota: "1Gi" } };
    const before = driver.scenario.invariants.evictions.length;
    expect((await driver.job(config)).exit).toBe("ETCD_OUTAGE_NEAR");
    expect(driver.scenario.invariants.evictions.length - before).toBe(3);
    const { exit, errors } = await driver.job(config);
    expect([exit, errors.length]).toEqual(["ETCD_OUTAGE_NEAR", 1]);
    follow(driver, errors);
    // Past the renewal of the CA, and the expiry of its first certificate.
    for (let day = 0; day < 380; day += 20) {
      expect(await driver.job(config)).toMatchObject({ exit: 0, warnings: [] });
      world.passTime(20);
    }
    expect(world.certManager.renewals).toBeGreaterThan(0);
    driver.scenario.verify();
  });
});

test("a new cluster is refused before it has a member or a certificate", async () => {
  const scenario = new Scenario(tlsSpec(3));
  withDefaults(scenario, "ca-a");
  await expect(scenario.once(tlsSpec(3))).rejects.toThrow(/gives the CA behind Issuer data\/ca-a a new key on 20/);
  expect([scenario.world.workload, scenario.world.certManager.certificates.size]).toEqual([undefined, 0]);
});

test("a new key for an intermediate CA is harmless, but not one for its root", async () => {
  const driver = await new PulumiDriver().begin();
  const { authority } = issuerOf(driver, "ca-b");
  const habits = { signsWith: authority.intermediate("below") };
  driver.world.certManager.addIssuer("Issuer", "below", { habits, caCertificate: { parent: "ca-b" } });
  withDefaults(driver, "ca-b");
  const config = { tls: { issuerRef: { name: "below", kind: "Issuer" } } };
  const { errors } = await driver.job(config, { isPreview: true });
  expect(errors.join()).toMatch(/behind Issuer data\/below .* Certificate data\/ca-b-key/);
  follow(driver, errors);
  expect((await driver.job(config, { isPreview: true })).exit).toBe(0);
});

test("a paused move away from such a CA can be rolled back", async () => {
  const driver = await new PulumiDriver().begin();
  await driver.job({ tls: CA_A });
  withDefaults(driver, "ca-a");
  await driver.job({ tls: { ...CA_B, pauseCAChange: true } });
  const { exit, errors } = await driver.job({ tls: CA_A });
  expect([exit, errors]).toEqual(["ETCD_OUTAGE_NEAR", [expect.stringContaining("rotationPolicy")]]);
  expect(driver.world.certManager.certificates.get("db-server-cert").spec.issuerRef.name).toBe("ca-a");
});

test("a CA that members only trust for others is refused as their issuer", async () => {
  const driver = await new PulumiDriver().begin();
  const trusting = { trustedCAs: [{ pem: issuerOf(driver, "ca-b").authority.certificate }], ...ANY_NAME };
  expect((await driver.job({ tls: { ...CA_A, ...trusting } })).exit).toBe(0);
  withDefaults(driver, "ca-b");
  expect((await driver.job({ tls: { ...CA_B, ...trusting } })).exit).toBe("ETCD_CERTIFICATE_UNUSABLE");
});

test.each([
  { manager: "pulumi-kubernetes-1a2b", dryRun: true, passes: true },
  { manager: "pulumi-kubernetes-1a2b", dryRun: false, passes: false },
  { manager: "kubectl", dryRun: true, passes: false },
])("only a preview lets a program pass that may correct the CA itself: %j", async ({ manager, dryRun, passes }) => {
  const spec = tlsSpec(3);
  const scenario = new Scenario(spec);
  withDefaults(scenario, "ca-a", { manager });
  const inputs = { spec, owner: "organization/etcd/test", awaits: true };
  const said = await scenario.faults
    .run((ports) => new Deployment(ports, new DynamicState(), dryRun).declare("trustBundle", inputs))
    .then(
      () => "passes",
      ({ message }) => message,
    );
  expect(said).toMatch(passes ? /^passes$/ : /rotationPolicy: Never/);
});
