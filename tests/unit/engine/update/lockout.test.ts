import "../../../simulation/world/quick";
import { X509Certificate } from "node:crypto";
import type { EtcdSpec } from "../../../../config";
import type { KubeObject } from "../../../../manifests";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { offeredEntries } from "../../../simulation/world/client-promise";
import { ClientStory } from "../../../simulation/world/client-story";
import { authority, issue } from "../../../simulation/world/leaves";
import { Authority } from "../../../simulation/world/pki";
import { type PreviewResult, preview } from "../../../simulation/world/program";
import { ANY_NAME } from "../../../simulation/world/specs";

const clients = [{ name: "orders" }, { name: "modern", reloads: true }];
const tls = (more = {}, name = "ca-a"): EtcdSpec =>
  tlsSpec(3, { tls: { issuerRef: { name, kind: "Issuer" }, clients, ...more } });
const client = (settings: object): EtcdSpec => tls({ client: settings });
const ownCa = (more = {}): EtcdSpec => tlsSpec(3, { tls: { ca: {}, clients, ...more } });

const BUNDLE = { name: "trust", configMap: { name: "db-trust-bundle" } };
const files = (name: string): object[] => [BUNDLE, { name: "leaf", secret: { secretName: `db-client-${name}-cert` } }];

function pod(name: string, volumes: object[], container = {}, creationTimestamp = "2020-01-01T00:00:00Z"): KubeObject {
  const metadata = { name, namespace: "data", creationTimestamp };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: { volumes, containers: [container] } };
}

const PODS = [
  pod("orders", files("orders")),
  pod("modern", files("modern")),
  pod("pinned", files("modern"), { volumeMounts: [{ name: "trust", subPath: "ca.crt" }] }),
  pod("foreign", [BUNDLE]),
  pod("plain", [], { env: [{ name: "ETCD", value: "http://db.data.svc:2379" }] }),
  pod("unrelated", [], { args: ["http://db.elsewhere.svc:2379"] }),
];

/** Accepts every loss, so that the plan shows it. */
async function shown({ faults, state, world }: Scenario, spec: EtcdSpec, pods = PODS): Promise<PreviewResult> {
  world.otherPods.push(...pods);
  const look = (asked) => faults.run((ports) => preview(ports, asked, state));
  return look(spec).catch(async ({ message }) => {
    const accepted = offeredEntries(message);
    return { ...(await look({ ...spec, acceptChanges: accepted })), refusal: message, accepted };
  });
}

test.each<[string, EtcdSpec, EtcdSpec, string, string]>([
  ["adding TLS", plainSpec(), tls(), "plain", "alsoPlaintext: true"],
  ["full names only", tls(), tls({ qualifiedNamesOnly: true }), "plain", "https://db.data.svc.cluster.local:2379"],
  ["ending alsoPlaintext", client({ alsoPlaintext: true }), tls(), "plain", "alsoPlaintext: true"],
  ["removing TLS", tls(), plainSpec(), "foreign modern orders pinned", "alsoPlaintext: true"],
  // `restart` accepts no single pods.
  [
    "another CA",
    tls(),
    tls({}, "ca-b"),
    "foreign orders pinned",
    "To prevent this, set `etcd:tls.pauseCAChange: true`",
  ],
  ["another source", tls(), ownCa(), "foreign modern orders pinned", "pauseCAChange: true"],
  ["required certificates", client({ auth: "none" }), tls(), "foreign", "auth: none"],
])("the preview of %s stops, and names who would lose access", async (_, from, to, names, fix) => {
  const { cost, notes, warnings, refusal, accepted } = await shown(await Scenario.settled(from), to);
  const workloads = names.split(" ").map((name) => `pod/${name}`);
  expect(cost?.cutsOff).toEqual({ workloads, unseenClients: true });
  expect(accepted.toSorted()).toEqual(workloads);
  expect(refusal).toMatch(new RegExp(`^etcd:tls: ${workloads.join(", ")} (would|may) lose access`));
  expect(refusal).toContain(fix);
  expect(warnings).toEqual([]);
  expect(notes.join()).not.toMatch(/writes continue(?! for clients)/);
});

describe("a pod with a certificate of its own", () => {
  const partner = (more = {}) => tls({ trustedCAs: [{ pem: authority("x").certificate }], ...more });
  const names = (...allowedNames) => partner({ client: { allowedNames } });

  test.each([
    ["stops the end of its CA", partner(), tls(), "x", true],
    ["does not stop the end of another CA", partner(), tls(), "ca-a", false],
    ["stops a list without its name", partner(), names("other"), "x", true],
    ["does not stop a list with its name", partner(), names("own.example"), "x", false],
    ["does not stop a list if the certificate is not found", partner(), names("other"), undefined, false],
    ["does not stop the removal of its name", names("own.example", "a"), names("a"), "x", false],
    ["does not stop a demand for certificates", partner({ client: { auth: "none" } }), partner(), "x", false],
  ])("%s", async (_, from, to, ca, stops) => {
    const scenario = await Scenario.settled(from);
    const { certManager } = scenario.world;
    if (ca)
      certManager.giveSecret("own", issue(authority(ca), { dnsNames: ["own.example"] }, 1, certManager.issuersTime));
    const { accepted, cost } = await shown(scenario, to, [pod("foreign", [BUNDLE, { secret: { secretName: "own" } }])]);
    expect([accepted, cost.cutsOff.workloads]).toEqual([stops ? ["pod/foreign"] : undefined, ["pod/foreign"]]);
  });
});

test("a removed entry is in the plan, without a refusal or a warning", async () => {
  const { refusal, warnings, cost } = await shown(await Scenario.settled(tls()), tls({ clients: [clients[1]] }));
  expect([refusal, warnings, cost.cutsOff.workloads]).toEqual([undefined, [], ["pod/orders"]]);
});

test("the removal of TLS stops for entries until they could move, and not for a pod that may do without its files", async () => {
  expect((await shown(await Scenario.settled(tls()), plainSpec(), [])).accepted).toEqual([
    "client/orders",
    "client/modern",
  ]);
  const optional = pod("moved", [{ name: "leaf", secret: { secretName: "db-client-orders-cert", optional: true } }]);
  const leaving = { ...PODS[0], metadata: { ...PODS[0].metadata, deletionTimestamp: "2020-01-02T00:00:00Z" } };
  const both = await Scenario.settled(client({ alsoPlaintext: true }));
  expect((await shown(both, plainSpec(), [optional, leaving])).refusal).toBeUndefined();
});

test.each<[string, EtcdSpec | undefined, EtcdSpec]>([
  ["a new cluster", undefined, tls()],
  ["a settled stack", tls(), tls()],
  ["adding TLS beside plaintext", plainSpec(), client({ alsoPlaintext: true })],
  ["a rotation", tls(), tls({ rotate: "1" })],
  ["more names", client({ allowedNames: [] }), client({ allowedNames: ["a"] })],
  ["a paused change", tls(), tls({ pauseCAChange: true }, "ca-b")],
])("%s cuts nobody off", async (_, from, to) => {
  const { warnings, refusal } = await shown(from ? await Scenario.settled(from) : new Scenario(to), to);
  expect([refusal, warnings.join().includes("lose access")]).toEqual([undefined, false]);
});

test("without known clients, the plan says how to keep the others, and nothing warns", async () => {
  const declared = { clients: [clients[1]] };
  const scenario = await Scenario.settled(tls(declared));
  const { preview, warnings } = await scenario.once(tls(declared, "ca-b"));
  expect(preview.cost?.cutsOff).toEqual({ workloads: [], unseenClients: true });
  expect(preview.notes.join()).toMatch(/no known client loses access.*If you have such clients.*pauseCAChange/);
  expect([preview.warnings, warnings]).toEqual([[], []]);
});

test("the end of a pause names only pods that are older than the new files", async () => {
  const scenario = await Scenario.settled(tls());
  await scenario.once(tls({ pauseCAChange: true }, "ca-b"));
  const pods = [PODS[0]!, pod("fresh", files("orders"), {}, "2099-01-01T00:00:00Z")];
  const { refusal } = await shown(scenario, tls({}, "ca-b"), pods);
  expect(refusal).toMatch(/^etcd:tls: pod\/orders would lose access: this update completes the CA rotation/);
});

test("a CA that is renewed with its key cuts nobody off", async () => {
  const scenario = await Scenario.settled(ownCa());
  scenario.state.ownCa.renewCa(ownCa().tls);
  expect((await shown(scenario, ownCa())).cost?.cutsOff).toEqual({ workloads: [], unseenClients: false });
});

test("the end of a pause names pods that have not moved to the Secret of the new source", async () => {
  const scenario = await Scenario.settled(tls());
  await scenario.once(ownCa({ pauseCAChange: true }));
  const { cost } = await shown(scenario, ownCa(), [pod("fresh", files("orders"), {}, "2099-01-01T00:00:00Z")]);
  expect(cost?.cutsOff.workloads).toEqual(["pod/fresh"]);
});

test("a new CA behind the same issuer names a workload unless the update restarts it", async () => {
  const story = await ClientStory.begin({ change: "another CA behind the issuer", shapes: ["Deployment"] });
  const listed = story.spec("to");
  const unlisted = { ...listed, tls: { ...listed.tls, applications: undefined } };
  expect((await shown(story, listed, [])).cost?.cutsOff.workloads).toEqual([]);
  expect((await shown(story, unlisted, [])).cost?.cutsOff.workloads).toEqual(["deployment/app0"]);
});

test("an issuer that hides its CA stops the move to it, but not a rotation", async () => {
  const scenario = await Scenario.settled(tls());
  scenario.world.certManager.addIssuer("Issuer", "vault", { type: "vault" });
  await expect(scenario.once(tls(ANY_NAME, "vault"))).rejects.toThrow(
    "client/orders may lose access: the CA may change",
  );
  await scenario.once({ ...tls(ANY_NAME, "vault"), acceptChanges: ["client/orders"] });
  const { notes, cost } = await shown(scenario, tls({ rotate: "1", ...ANY_NAME }, "vault"), []);
  expect(notes.join()).not.toContain("the CA may change");
  expect(notes).toContain("  no client loses access, unless the issuer now signs with another CA");
  expect(cost).toMatchObject({ mayBeMore: true, cutsOff: { unseenClients: true } });
});

test("the summary names the CA whose clients may lose access", async () => {
  const scenario = await Scenario.settled(tls({ trustedCAs: [{ pem: Authority.root("partner").certificate }] }));
  const { notes } = await shown(scenario, tls());
  expect(notes.join()).toContain("clients with certificates from CN=partner may lose access");
});

test.each([
  ["only their peer port trusts, affects no client", "ca-a", false],
  ["ask clients for no certificate, affects no client", "none", false],
  ["their client port trusts, does", "partner", true],
])("dropping a CA of adopted members that %s", async (_, forClients, isWarned) => {
  const cas = { none: "", "ca-a": authority("ca-a").certificate, partner: Authority.root("partner").certificate };
  const { faults, state } = await Scenario.settled(tls({ trustedCAs: [{ pem: cas.partner }] }));
  const { notes } = await faults.run((ports) => {
    const pods = async (spec) => (await ports.kube.pods(spec)).map((each) => ({ ...each, clientCas: cas[forClients] }));
    return preview({ ...ports, kube: { ...ports.kube, pods }, members: { ...ports.members, pods } }, tls(), state);
  });
  expect(notes.join().includes("certificates from CN=partner")).toBe(isWarned);
});

test.each([
  ["stop trusting", {}],
  ["still trust", { pauseCAChange: true }],
])("the preview says which of two CAs with one subject members %s", async (verb, more) => {
  const [old, next] = [Authority.root("twin").certificate, Authority.root("twin").certificate];
  const scenario = await Scenario.settled(tls({ trustedCAs: [{ pem: old }] }));
  const { notes } = await shown(scenario, tls({ trustedCAs: [{ pem: next }], ...more }));
  const start = new X509Certificate(old).fingerprint256.slice(0, 11);
  expect(notes.join()).toContain(
    `${verb} CN=twin (the old certificate, whose SHA-256 fingerprint begins with ${start})`,
  );
});
