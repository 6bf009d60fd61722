import "../../../simulation/world/quick";
import "../../../simulation/world/hosts/commands";
import { certificateOf, type EtcdSpec, parseHosts } from "../../../../config";
import type { HostsRequest } from "../../../../engine/hosts";
import { previewHosts } from "../../../../engine/update";
import type { KubeObject } from "../../../../manifests";
import { givenSpec, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { offeredEntries } from "../../../simulation/world/client-promise";
import { provideSecrets } from "../../../simulation/world/given";
import { HostsScenario } from "../../../simulation/world/hosts/scenario";
import { authority, issue } from "../../../simulation/world/leaves";
import { type PreviewResult, preview, upWithoutPreview } from "../../../simulation/world/program";
import { ANY_NAME } from "../../../simulation/world/specs";
import { BEGINNING } from "../../../simulation/world/timeline";

const tls = (more = {}, others = {}): EtcdSpec =>
  tlsSpec(3, { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, ...more }, ...others });
const server = (settings: object, more = {}): EtcdSpec =>
  tls({ certificates: [{ alias: "server", ...settings }], ...more });
const key = (algorithm: string, size?: number): EtcdSpec => server({ privateKey: { algorithm, size } });
const suites = (...names: string[]): EtcdSpec =>
  tls({ cipherSuites: names.map((name) => `TLS_ECDHE_${name}_WITH_AES_128_GCM_SHA256`) });
const service = (settings: object): EtcdSpec => plainSpec(3, { service: settings });
const ranges = (...all: string[]): EtcdSpec =>
  service({ type: "LoadBalancer", allowInsecure: true, loadBalancerSourceRanges: all });
const policy = (...clients: object[]): EtcdSpec => plainSpec(3, { networkPolicy: { clients } });
const only = (app: string): object => ({ podSelector: { matchLabels: { app } } });

function pod(name: string, endpoints: string): KubeObject {
  const metadata = { name, namespace: "data", labels: { app: name } };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: { containers: [{ args: [endpoints] }] } };
}

const PODS = [
  pod("alias", "https://a.example.org:2379"),
  pod("web", "https://www.example.org"),
  pod("address", "https://192.0.2.7:2379"),
  pod("last", "https://db-2.db-pods.data.svc.cluster.local:2379"),
  pod("own-service", "https://db-0:2379,https://db-2:2379"),
];

/** Accepts every loss, so that the plan shows it. */
async function shown({ faults, state, world }: Scenario, spec: EtcdSpec): Promise<PreviewResult> {
  provideSecrets(world, spec);
  world.otherPods.push(...PODS);
  const look = (asked) => faults.run((ports) => preview(ports, asked, state));
  return look(spec).catch(async ({ message }) => {
    const acceptChanges = offeredEntries(message);
    return { ...(await look({ ...spec, acceptChanges })), refusal: message, acceptChanges };
  });
}

function expectCut({ cost, warnings, notes, refusal, acceptChanges = [] }, text: string, pods: string[]): void {
  const workloads = pods.map((name) => `pod/${name}`);
  expect(cost?.cutsOff).toEqual({ workloads, unseenClients: true });
  expect(acceptChanges).toEqual(workloads);
  expect(refusal ?? notes.join()).toContain(text);
  expect(warnings.join()).not.toContain("lose access");
  expect(notes.join()).not.toMatch(/no client (loses|is known)/);
}

const ALIAS = { dnsNames: ["a.example.org"] };
const WILDCARD = { dnsNames: ["*.example.org"] };

test.each<[string, EtcdSpec, EtcdSpec, string[]]>([
  ["certificate loses a.example.org", server(ALIAS), tls(), ["alias"]],
  ["certificate loses *.example.org", server(WILDCARD), server({ dnsNames: ["b.example.org"] }), ["alias"]],
  ["certificate loses 192.0.2.7", server({ ipAddresses: ["192.0.2.7"] }), tls(), ["address"]],
  ["certificate loses a.example.org", server(ALIAS), givenSpec(), ["alias"]],
  ["from RSA to ECDSA P-256", tls(), key("ECDSA"), []],
  ["from ECDSA P-256 to ECDSA P-521", key("ECDSA"), key("ECDSA", 521), []],
  ["stop accepting TLS 1.2", tls(), tls({ minVersion: "TLS1.3" }), []],
  ["stop offering TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,", tls(), suites("RSA"), []],
  ["clients that require TLS 1.3", tls(), tls({}, { extraArgs: { "tls-max-version": "TLS1.2" } }), []],
  ["HTTP gateway", plainSpec(), plainSpec(3, { extraArgs: { "enable-grpc-gateway": false } }), []],
  ["loses db-1, db-2", plainSpec(), plainSpec(1), ["last"]],
  [
    "stops being a LoadBalancer",
    service({ type: "LoadBalancer", allowInsecure: true }),
    service({ type: "NodePort", allowInsecure: true }),
    [],
  ],
  ["admits only 192.0.2.0/25", ranges("192.0.2.0/24"), ranges("192.0.2.0/25"), []],
  ["Services of the members are deleted", service({ perMember: true }), plainSpec(), ["own-service"]],
  ["NetworkPolicy starts", plainSpec(), policy(only("last")), ["own-service"]],
  ["NetworkPolicy admits fewer", policy(only("last"), only("b")), policy(only("b")), ["last"]],
])("what narrows is refused for known pods or else printed, and sets cutsOff: %s", async (text, from, to, pods) => {
  expectCut(await shown(await Scenario.settled(from), to), text, pods);
});

test.each<[string, EtcdSpec, EtcdSpec]>([
  ["a further name", tls(), server(ALIAS)],
  ["a wildcard for a name", server(ALIAS), server(WILDCARD)],
  ["a larger RSA key", tls(), key("RSA", 4096)],
  ["another key for peers", tls(), tls({ certificates: [{ alias: "peer", privateKey: { algorithm: "ECDSA" } }] })],
  ["TLS 1.2 again", tls({ minVersion: "TLS1.3" }), suites("RSA")],
  ["all suites again", suites("RSA"), tls()],
  ["the end of a suite for another key", suites("RSA", "ECDSA"), suites("RSA")],
  ["fewer members that nobody names", tlsSpec(5), tlsSpec(3)],
  [
    "a load balancer",
    service({ type: "NodePort", allowInsecure: true }),
    service({ type: "LoadBalancer", allowInsecure: true }),
  ],
  ["a wider range", ranges("192.0.2.0/25"), ranges("192.0.2.0/24")],
  ["a policy for all pods", policy(only("last")), policy({ podSelector: {} })],
])("%s cuts nobody off", async (_, from, to) => {
  const { cost } = await shown(await Scenario.settled(from), to);
  expect(cost?.cutsOff).toEqual({ workloads: [], unseenClients: false });
});

test("a name that goes with the CA counts when the pause ends", async () => {
  const scenario = await Scenario.settled(server(ALIAS));
  const issuerRef = { name: "ca-b", kind: "Issuer" };
  const paused = await scenario.once(tls({ issuerRef, pauseCAChange: true }));
  expect(paused.preview.cost?.cutsOff.unseenClients).toBe(false);
  expectCut(await shown(scenario, tls({ issuerRef })), "certificate loses a.example.org", ["alias"]);
});

test("a loss is not contradicted by what an issuer that hides its CA might do", async () => {
  const vault = { issuerRef: { name: "vault", kind: "Issuer" }, ...ANY_NAME };
  const scenario = new Scenario(server(ALIAS, vault));
  scenario.world.certManager.addIssuer("Issuer", "vault", { type: "vault" });
  await scenario.until(server(ALIAS, vault));
  expectCut(await shown(scenario, tls(vault)), "certificate loses a.example.org", ["alias"]);
});

describe("a renewed Secret of tls.secrets", () => {
  function renew({ world }: Scenario, ipAddresses: string[], serial: number): void {
    const [ca, { dnsNames }] = [authority("given"), certificateOf(tlsSpec().tls, "server")!];
    const leaf = issue(ca, { dnsNames, ipAddresses }, serial, world.certManager.issuersTime);
    world.certManager.giveSecret("given-given-server", { ...leaf, ca: ca.certificate });
  }

  async function withAddress(): Promise<Scenario> {
    const scenario = new Scenario(givenSpec());
    renew(scenario, ["192.0.2.7", "2001:db8::7"], 1);
    await scenario.until(givenSpec());
    return scenario;
  }

  test("without an address is refused by the preview, and by an update before it copies the Secret", async () => {
    const scenario = await withAddress();
    renew(scenario, ["2001:db8::7"], 2);
    expectCut(await shown(scenario, givenSpec()), "certificate loses 192.0.2.7, which", ["address"]);
    const copy = () => scenario.world.certManager.secrets.get("db-server-copied-cert").certificate;
    const before = copy();
    const update = scenario.faults.run((ports) => upWithoutPreview(ports, givenSpec(), scenario.state));
    await expect(update).rejects.toThrow("loses 192.0.2.7");
    expect(copy()).toBe(before);
  });

  test("with the same names cuts nobody off", async () => {
    const scenario = await withAddress();
    renew(scenario, ["2001:db8::7", "192.0.2.7"], 2);
    expect((await shown(scenario, givenSpec())).notes).toContain("  no client loses access");
  });
});

describe("on hosts", () => {
  const hosts = [0, 1, 2].map((index) => ({ name: `db-${index}`, address: `10.0.0.${10 + index}` }));
  const { spec } = parseHosts({ name: "db", hosts, tls: {} }, ["server"]);
  const asked = certificateOf(spec.tls, "server")!;
  const ca = authority("a", 0, BEGINNING);
  const withoutLoopback = { ...asked, ipAddresses: asked.ipAddresses.filter((ip) => ip !== "::1") };

  async function summaries(more: Partial<HostsRequest>, isEarly: boolean): Promise<string[] | undefined> {
    const scenario = new HostsScenario(3, []);
    await scenario.until({ ca: "a", shared: true });
    const request = { spec, owner: "organization/etcd/test", ca: ca.certificate, leaves: {}, ...more };
    const earlier = { spec, ca: ca.certificate };
    const found = await scenario.faults.run(spec, undefined, (ports) => previewHosts(ports, request, earlier, isEarly));
    return found.lockouts?.map(({ summary }) => summary);
  }

  test("a certificate of the program is compared with the one that members serve", async () => {
    const fewer = parseHosts({ name: "db", hosts, tls: { qualifiedNamesOnly: true } }, ["server"]).spec;
    const leaves = { server: issue(ca, withoutLoopback, 2, BEGINNING) };
    expect(await summaries({ spec: fewer, leaves }, false)).toEqual(["clients can no longer connect to ::1"]);
  });

  test("one that tls.ca has not issued yet is known by its settings", async () => {
    const ownServer = { ...withoutLoopback, privateKey: { ...asked.privateKey, algorithm: "Ed25519" as const } };
    expect(await summaries({ ownServer }, true)).toEqual([
      "clients can no longer connect to ::1",
      "clients that do not support Ed25519 may lose access",
    ]);
  });

  test("one that the preview cannot know is not assumed to be harmless", async () => {
    expect(await summaries({}, true)).toEqual([
      expect.stringContaining("unless the new server certificate lacks a name"),
    ]);
  });
});
