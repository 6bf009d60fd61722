import { describeProblem, ownIssuerOf } from "../../../../config";
import { foreignIssuerProblems, issuerWarnings, ownIssuerProblems } from "../../../../engine/checks/own-issuer";
import { Cluster } from "../../../../engine/cluster";
import { OWNER } from "../../../../manifests";
import { Scenario } from "../../../simulation/world";
import { ownIssuerSpec } from "../../../simulation/world/specs";

const own = ownIssuerOf(ownIssuerSpec());
const parent = (kind, apiGroup = "cert-manager.io") => ({ issuerRef: { name: "root", kind, apiGroup } });
const kube = { serves: async () => true, missingPermissions: async () => [], issuer: async () => undefined };
const text = async (problems) => (await problems).map(describeProblem).join("\n");

test.each([
  [{}, {}, /^$/],
  [{}, { serves: async () => false }, /^etcd:tls.issuer: .*cert-manager/],
  [{}, { missingPermissions: async (rights) => rights.slice(0, 1) }, /may not/],
  [parent("Issuer"), {}, /tls.issuer.issuerRef.name = "root": Issuer data\/root does not exist/],
  [parent("ClusterIssuer"), {}, /: ClusterIssuer root does not exist/],
  [parent("Issuer"), { issuer: async () => ({}) }, /^$/],
  [parent("Vault", "example.com"), {}, /^$/],
])("what an issuer of the program needs: %j, case %#", async (fields, answers, expected) => {
  const problems = ownIssuerProblems({ kube: { ...kube, ...answers } }, { ...own, ...fields }, "tls.issuer");
  expect(await text(problems)).toMatch(expected);
});

test.each([
  ["Issuer", undefined, /^$/],
  ["Issuer", { annotations: { [OWNER]: "our/stack" } }, /^$/],
  ["Issuer", { annotations: { [OWNER]: "their/stack" } }, /already exists and belongs to their\/stack/],
  ["ClusterIssuer", {}, /ClusterIssuer \S+ already exists and belongs to somebody else/],
])("an %s of that name with %j", async (kind, metadata, expected) => {
  const get = jest.fn(async () => metadata && { metadata });
  expect(await text(foreignIssuerProblems({ kube: { get } }, { ...own, kind }, "our/stack"))).toMatch(expected);
  expect(get.mock.calls[0][2]).toBe(kind === "Issuer" ? "data" : undefined);
});

test("the warning of a deleted parent names its key", async () => {
  const { faults } = await Scenario.settled(ownIssuerSpec());
  const { tls, ...others } = ownIssuerSpec();
  const spec = { ...others, tls: { ...tls, issuer: { ...tls.issuer, ...parent("Issuer") } } };
  expect(await faults.run((ports) => issuerWarnings(new Cluster(ports, spec)))).toEqual([
    expect.stringMatching(/^etcd:tls.issuer.issuerRef.name: Issuer data\/root does not exist/),
  ]);
});
