import { differs, writeOwnLeaf } from "../../../../engine/certificates/leaf-secret";
import { platformPorts } from "../../../../engine/cluster";
import type { LeafSecret } from "../../../../engine/ports";
import { renderTrustBundle } from "../../../../manifests";
import { ownCaSpec, Scenario } from "../../../simulation/world";
import { authority } from "../../../simulation/world/leaves";
import { Authority } from "../../../simulation/world/pki";

const spec = ownCaSpec();
const ca = authority("own");
const leaf = (material: Partial<LeafSecret["material"]> = {}): LeafSecret => ({
  secretName: "db-peer-own-cert",
  madeFor: "db-peer-cert",
  material: { ...ca.issue("db"), ca: ca.certificate, ...material },
});

function world(bundle?: string): Scenario {
  const scenario = new Scenario(spec);
  if (bundle) scenario.world.configMaps.set("db-trust-bundle", renderTrustBundle(spec, bundle));
  return scenario;
}

test("a leaf is written in cert-manager's layout, with the name of its certificate", async () => {
  const scenario = world(ca.certificate);
  const first = leaf();
  await scenario.faults.run((ports) => writeOwnLeaf({ ports, spec }, first));
  const { object, ...material } = scenario.world.certManager.secrets.get("db-peer-own-cert")!;
  expect(material).toEqual(first.material);
  expect(object).toMatchObject({
    type: "kubernetes.io/tls",
    metadata: {
      annotations: { "pulumi-etcd/made-for": "db-peer-cert" },
      labels: { "app.kubernetes.io/component": "certificate" },
    },
  });
});

test.each([
  ["of another CA", authority("another").certificate],
  ["before there is a trust bundle", undefined],
])("a leaf %s is not written: a member that served it would lose its connections", async (_, bundle) => {
  const scenario = world(bundle);
  const written = scenario.faults.run((ports) => writeOwnLeaf({ ports, spec }, leaf()));
  await expect(written).rejects.toThrow(
    /^Secret data\/db-peer-own-cert was not written: the members do not trust .*without --target or --exclude$/,
  );
  expect(scenario.world.certManager.secrets.size).toBe(0);
});

test("a leaf of an expired CA is not written", async () => {
  const old = Authority.root("own", { notAfter: new Date("2021-01-01") });
  const written = world(old.certificate).faults.run((ports) => writeOwnLeaf({ ports, spec }, leaf(old.issue("db"))));
  await expect(written).rejects.toThrow(/was not written: the members would refuse it: CN=own .* expired on Jan/);
  await expect(written).rejects.toMatchObject({ failureCode: "ETCD_CERTIFICATE_UNUSABLE" });
});

test.each<[string, Partial<LeafSecret["material"]>, boolean]>([
  ["nothing", {}, false],
  ["the certificate", { certificate: "other" }, true],
  ["the key", { key: "other" }, true],
  ["the CA", { ca: "other" }, true],
])("differs in %s", async (_, change, expected) => {
  const scenario = world();
  const first = leaf();
  await scenario.faults.run((ports) => platformPorts(ports).certificates.writeLeaf(spec, first));
  const wanted = { ...first, material: { ...first.material, ...change } };
  expect(await scenario.faults.run((ports) => differs({ ports, spec }, wanted))).toBe(expected);
});

test("differs if it is missing, but not if the CA is absent in one and empty in the other", async () => {
  const scenario = world();
  const { ca: _, ...material } = leaf().material;
  const bare = { ...leaf(), material };
  const differing = () => scenario.faults.run((ports) => differs({ ports, spec }, bare));
  expect(await differing()).toBe(true);
  await scenario.faults.run((ports) => platformPorts(ports).certificates.writeLeaf(spec, bare));
  expect(await differing()).toBe(false);
});
