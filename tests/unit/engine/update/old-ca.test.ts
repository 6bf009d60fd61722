import type { EtcdSpec } from "../../../../config";
import { Cluster, readBundle } from "../../../../engine/cluster";
import { Scenario, tlsSpec } from "../../../simulation/world";
import { accepts } from "../../../simulation/world/leaves";
import { Authority } from "../../../simulation/world/pki";
import { ANY_NAME, givenSpec, ownCaSpec } from "../../../simulation/world/specs";

const from = (name: string, tls = {}) =>
  tlsSpec(1, { tls: { issuerRef: { name, kind: "Issuer" }, ...ANY_NAME, ...tls } });
const count = (notes: string[]) => notes.filter((line) => line.includes("old CA still work")).length;
const bundleOf = async (scenario: Scenario, spec: EtcdSpec) =>
  (await scenario.faults.run((ports) => readBundle(new Cluster(ports, spec))))!;

/** How often the preview and the update warn. */
async function noted(scenario: Scenario, spec: EtcdSpec): Promise<number[]> {
  const { preview, notes } = await scenario.once(spec);
  return [count(preview.notes), count(notes)];
}

async function underOneRoot(type: "ca" | "vault") {
  const scenario = new Scenario(from("ca-a"));
  const { issuers } = scenario.world.certManager;
  const issuer = issuers.get("Issuer/ca-a")!;
  const { authority } = issuer;
  for (const [name, each] of issuers) {
    // The world names an issuer's Secret after its authority, and each intermediate needs a Secret of its own.
    const root = Object.assign(Object.create(authority), { name: each.authority.name });
    Object.assign(each, { type, authority: root, habits: { signsWith: authority.intermediate(name) } });
  }
  await scenario.until(from("ca-a"));
  return { scenario, issuer };
}

describe.each([
  ["ca", [1, 1]],
  ["vault", [0, 1]],
] as const)("below the root of a %s issuer", (type, times) => {
  test("another issuer revokes nothing, and the advice for a stolen key does", async () => {
    const { scenario } = await underOneRoot(type);
    const stolen = scenario.world.certManager.secrets.get("db-client-cert")!.certificate;
    const works = async () => accepts(await bundleOf(scenario, from("ca-a")), stolen, scenario.world.now());
    expect(await noted(scenario, from("ca-b"))).toEqual(times);
    expect(await works()).toBe(true);
    expect(await noted(scenario, from("ca-b"))).toEqual([0, 0]);
    expect(await noted(scenario, tlsSpec(1, { tls: { issuer: {} } }))).toEqual([0, 0]);
    expect(await works()).toBe(false);
  });

  test("a rotation gets a note only if the intermediate is another", async () => {
    const { scenario, issuer } = await underOneRoot(type);
    expect(await noted(scenario, from("ca-a", { rotate: "1" }))).toEqual([0, 0]);
    issuer.habits = { signsWith: issuer.authority.intermediate("next") };
    expect(await noted(scenario, from("ca-a", { rotate: "2" }))).toEqual(type === "ca" ? [1, 0] : [0, 1]);
  });
});

test.each([
  ["an issuer", from("ca-a"), from("ca-b")],
  ["tls.ca", ownCaSpec(1), ownCaSpec(1, { ca: { generation: 2 } })],
  ["given Secrets", givenSpec(1), givenSpec(1, "given-next")],
])("the old CA of %s in trustedCAs gets a note, in that update only", async (_, before, after) => {
  const scenario = await Scenario.settled(before);
  const kept = { ...after, tls: { ...after.tls!, trustedCAs: [{ pem: await bundleOf(scenario, before) }] } };
  expect(await noted(scenario, kept)).toEqual([1, after.tls!.secrets ? 0 : 1]);
  expect(await noted(scenario, kept)).toEqual([0, 0]);
});

test("an expired CA in trustedCAs causes no restart and no warning", async () => {
  const trustedCAs = [{ pem: Authority.root("gone", { notAfter: new Date("2021-01-01") }).certificate }];
  const scenario = await Scenario.settled(from("ca-a", { trustedCAs }));
  expect((await scenario.once(from("ca-a", { trustedCAs, rotate: "1" }))).warnings).toEqual([]);
  expect(scenario.invariants.evictions).toEqual([]);
});

test.each(["ca", "vault"] as const)("another %s issuer with the same CA gets no note", async (type) => {
  const scenario = new Scenario(from("ca-a"));
  const { issuers } = scenario.world.certManager;
  Object.assign(issuers.get("Issuer/ca-b")!, { type, authority: issuers.get("Issuer/ca-a")!.authority });
  await scenario.until(from("ca-a"));
  expect(await noted(scenario, from("ca-b"))).toEqual([0, 0]);
});

test("the note does not claim that the CA changes if the issuer's intermediate cannot be read", async () => {
  const { scenario } = await underOneRoot("vault");
  const { notes } = await scenario.once(from("ca-b"));
  expect(notes).toContainEqual(expect.stringMatching(/^if the new issuer has another CA, certificates of/));
});
