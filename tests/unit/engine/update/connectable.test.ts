import "../../../simulation/world/hosts/commands";
import type { EtcdSpec } from "../../../../config";
import { nodeTls } from "../../../../engine/adapters";
import { rootWarnings } from "../../../../engine/certificates";
import type { HostsRequest } from "../../../../engine/hosts";
import type { TlsPort } from "../../../../engine/ports";
import { extendTrust, previewHosts, previewTrust } from "../../../../engine/update";
import { givenSpec, OWNER, Scenario, tlsSpec } from "../../../simulation/world";
import { HostsScenario } from "../../../simulation/world/hosts/scenario";
import { Authority, type IssueOptions } from "../../../simulation/world/pki";

const spec = givenSpec();
const root = Authority.root("root");
const middle = root.intermediate("middle");

function give({ world }: Scenario, ca: Authority, options: IssueOptions = {}): void {
  for (const { alias, commonName, dnsNames, ipAddresses } of tlsSpec().tls!.certificates) {
    const name = spec.tls!.secrets![alias];
    const leaf = ca.issue(commonName, { names: { dnsNames, ipAddresses }, ...options });
    if (name) world.certManager.giveSecret(name, { ...leaf, ca: ca.certificate });
  }
}

function preview({ faults }: Scenario, asked: EtcdSpec = spec): ReturnType<typeof previewTrust> {
  return faults.run((ports) => previewTrust({ ...ports, tls: nodeTls }, { spec: asked, owner: OWNER }));
}

test("the preview refuses a Secret that only etcd accepts", async () => {
  const scenario = new Scenario(spec);
  give(scenario, root, { keyUsage: "keyCertSign" });
  await expect(preview(scenario)).rejects.toThrow(
    /tls.secrets.server.*OpenSSL refuses the server certificate: .*purpose/s,
  );
});

test("the preview refuses a new CA that OpenSSL cannot tell from the old one", async () => {
  const scenario = new Scenario(spec);
  give(scenario, root);
  await scenario.once(spec);
  give(scenario, Authority.root("root"));
  await expect(preview(scenario)).rejects.toThrow("Two CAs have the subject CN=root");
});

test("an issuer's probe is tried before the trust bundle is written", async () => {
  const { faults, world } = new Scenario(tlsSpec());
  const tls: TlsPort = { tryHandshake: async (server) => server && { of: "server", why: "key too weak" } };
  const widening = faults.run((ports) => extendTrust({ ...ports, tls }, { spec: tlsSpec(), owner: OWNER }));
  await expect(widening).rejects.toThrow(/etcd:tls.issuerRef.*key too weak/s);
  expect([...world.configMaps.keys()].filter((name) => name.includes("trust"))).toEqual([]);
});

test("a CA with the subject of the server certificate is named as the cause, and another common name helps", async () => {
  const scenario = new Scenario(tlsSpec());
  scenario.world.certManager.addIssuer("Issuer", "db");
  const widen = (certificates: object[]): Promise<unknown> => {
    const asked = tlsSpec(3, { tls: { issuerRef: { name: "db", kind: "Issuer" }, certificates } });
    return scenario.faults.run((ports) => extendTrust({ ...ports, tls: nodeTls }, { spec: asked, owner: OWNER }));
  };
  await expect(widen([])).rejects.toThrow(/same subject as its CA, CN=db.*\{alias: server, commonName: server-db\}/s);
  await widen([{ alias: "server", commonName: "server-db" }]);
});

test("so it is for a Secret", async () => {
  const scenario = new Scenario(spec);
  give(scenario, Authority.root("db"), { keyUsage: "digitalSignature" });
  await expect(preview(scenario)).rejects.toThrow(
    /tls.secrets.server.*same subject as its CA.*common name that differs/s,
  );
});

test("a missing root is a warning until the change is done, or the root is added", async () => {
  const scenario = new Scenario(spec);
  give(scenario, middle);
  expect((await preview(scenario)).warnings).toEqual([
    expect.stringMatching(/CN=middle without its root.*tls.trustedCAs/),
  ]);
  const rooted = { ...spec, tls: { ...spec.tls!, trustedCAs: [{ pem: root.certificate }] } };
  expect((await preview(scenario, rooted)).warnings).toBeUndefined();
  await scenario.once(spec);
  expect((await preview(scenario)).warnings).toBeUndefined();
});

test("so is the removal of the root, also if only the issuer's CA is known", () => {
  const live = { bundle: root.certificate + middle.certificate, server: async () => undefined };
  expect(
    rootWarnings({ casPath: "ca", finalCas: middle.certificate, leaves: {}, live }, middle.certificate),
  ).toHaveLength(1);
});

test("hosts get the same refusal and the same warning", async () => {
  const scenario = new HostsScenario(3, [20]);
  const goal = { ca: "old", shared: true };
  await scenario.until(goal);
  const request = (scenario as unknown as { request(goal: object): HostsRequest }).request(goal);
  const change = (ca: Authority): ReturnType<typeof previewHosts> => {
    const names = request.spec.tls!.certificates[0]!;
    const asked = { ...request, ca: ca.certificate, leaves: { server: ca.issue(names.commonName, { names }) } };
    return scenario.faults.run(asked.spec, undefined, (ports) =>
      previewHosts({ ...ports, tls: nodeTls }, asked, request),
    );
  };
  await expect(change(Authority.root("old"))).rejects.toThrow(/certificates.server.*Two CAs have the subject CN=old/s);
  expect((await change(middle)).warnings).toContainEqual(expect.stringContaining("add the root to `ca`"));
});
