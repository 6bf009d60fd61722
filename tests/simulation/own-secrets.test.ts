import "./world/quick";
import { CommandDriver, PulumiDriver, SUPPLIED } from "./world/drivers";
import { ANY_NAME } from "./world/specs";

jest.setTimeout(120_000);

const ALIASES = ["server", "peer", "client"];
const named = (suffix: string) => Object.fromEntries(ALIASES.map((alias) => [alias, `db-${alias}-${suffix}`]));

describe.each([
  ["Pulumi", "issuerRef", PulumiDriver, { issuerRef: { name: "ca-a", kind: "Issuer" } }, named("cert")],
  ["Pulumi", "issuer", PulumiDriver, { issuer: {} }, named("cert")],
  ["Pulumi", "ca", PulumiDriver, { ca: {} }, named("own-cert")],
  ["the command", "issuerRef", CommandDriver, { issuerRef: { name: "ca-a", kind: "Issuer" } }, named("cert")],
  ["the command", "issuer", CommandDriver, { issuer: {} }, named("cert")],
])("with %s, the Secrets of tls.%s", (_, __, Driver, tls, own) => {
  async function running() {
    const driver = await new Driver().begin();
    await driver.job({ tls });
    return { driver, secrets: driver.world.certManager.secrets };
  }

  async function expectRefused(driver, config: object, error: RegExp): Promise<void> {
    for (const options of [{ isPreview: true }, {}])
      expect((await driver.job(config, options)).errors[0]).toMatch(error);
    expect([...driver.world.certManager.secrets.keys()]).toEqual(expect.arrayContaining(Object.values(own)));
  }

  /** The second job fails if the first has deleted something that the config names. */
  async function expectLasting(driver, config: object): Promise<void> {
    for (const _ of [1, 2]) expect((await driver.job(config)).errors).toEqual([]);
    driver.scenario.verify();
  }

  test("are refused in tls.secrets, and copies of only their data are accepted", async () => {
    const { driver, secrets } = await running();
    await expectRefused(
      driver,
      { tls: { secrets: own, ...ANY_NAME } },
      /Copy only its data .* into a Secret with another name/,
    );
    const copies = named("mine");
    for (const alias of ALIASES) {
      const { certificate, key, ca } = secrets.get(own[alias]);
      driver.world.certManager.giveSecret(copies[alias], { certificate, key, ca });
    }
    await expectLasting(driver, { tls: { secrets: copies, ...ANY_NAME } });
  });

  test("are refused in tls.secrets without their labels, too", async () => {
    const { driver, secrets } = await running();
    for (const name of Object.values(own)) {
      const { object, ...material } = secrets.get(name);
      secrets.set(name, { ...material, object: { ...object, metadata: { ...object.metadata, labels: {} } } });
    }
    await expectRefused(
      driver,
      { tls: { secrets: own, ...ANY_NAME } },
      /^etcd:tls.secrets.server .* an update may delete it/,
    );
  });

  test("are accepted in tls.trustedCAs until the update would delete them, and their CA as PEM after that", async () => {
    const { driver, secrets } = await running();
    const trustedCAs = [{ secret: { name: own.client, key: "ca.crt" } }];
    await expectLasting(driver, { tls: { ...tls, trustedCAs } });
    driver.supply({});
    await expectRefused(driver, { tls: { ...SUPPLIED, trustedCAs } }, /^etcd:tls.trustedCAs\[0\].* as `pem`/);
    await expectLasting(driver, { tls: { ...SUPPLIED, trustedCAs: [{ pem: secrets.get(own.client).ca }] } });
  });
});

test.each([
  ["Pulumi", PulumiDriver],
  ["the command", CommandDriver],
])("with %s, tls.issuerRef cannot name the issuer that the update deletes", async (_, Driver) => {
  const driver = await new Driver().begin();
  await driver.job({ tls: { issuer: {} } });
  const { errors } = await driver.job({ tls: { issuerRef: { name: "db-issuer-ca-1", kind: "Issuer" } } });
  expect(errors[0]).toMatch(/^etcd:tls.issuerRef/);
  expect(driver.world.certManager.issuers.has("Issuer/db-issuer-ca-1")).toBe(true);
  expect((await driver.job({ tls: { issuerRef: { name: "ca-a", kind: "Issuer" } } })).errors).toEqual([]);
});

test.each([
  ["db-issuer-ca-1", {}, true],
  ["db-issuer-ca-1", { pauseCAChange: true }, false],
  ["db-ca-1", {}, false],
])(
  "the issuer's Secret %s in tls.trustedCAs, with the next generation and %j, is refused: %s",
  async (name, more, isRefused) => {
    const driver = await new PulumiDriver().begin();
    await driver.job({ tls: { issuer: {} } });
    const { secrets } = driver.world.certManager;
    const { object, ...material } = secrets.get("db-server-cert");
    const metadata = { name, labels: { ...object.metadata.labels, "app.kubernetes.io/component": "issuer" } };
    secrets.set(name, { ...material, object: { ...object, metadata } });
    const tls = { issuer: { generation: 2 }, trustedCAs: [{ secret: { name, key: "ca.crt" } }], ...more };
    const { errors } = await driver.job({ tls }, { isPreview: true });
    expect(errors).toEqual(isRefused ? [expect.stringContaining("an update may delete it")] : []);
  },
);
