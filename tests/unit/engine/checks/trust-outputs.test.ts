import type { EtcdSpec } from "../../../../config/types";
import { readCertificateLifetimes, trustOutputs } from "../../../../engine/checks/trust-outputs";
import { Cluster } from "../../../../engine/cluster/cluster";
import { Failure, type Ports } from "../../../../engine/ports";
import { ownCaSpec, plainSpec, tlsSpec } from "../../../simulation/world";
import { Authority } from "../../../simulation/world/pki";

const [BORN, ENDS, RENEWED] = ["2026-01-01T00:00:00Z", "2026-04-01T00:00:00Z", "2026-03-02T00:00:00Z"];
const life = { notBefore: new Date(BORN), notAfter: new Date(ENDS) };
const DECADE = { notBefore: new Date(BORN), notAfter: new Date("2036-01-01T00:00:00Z") };
const root = Authority.root("root", DECADE);
const lower = root.intermediate("lower", DECADE);

interface Surroundings {
  /** The CA of the CA issuer; `undefined`: an issuer of another type. */
  signer?: Authority;
  /** The root in the ca.crt of its Secret. */
  root?: Authority;
  bundle?: string;
  /** The CA's own Certificate, or the error of reading it. */
  caCertificate?: object | Error;
  /** cert-manager's next renewal of the leaves. */
  renewalTime?: string;
}

function portsOf({
  signer,
  root: above,
  bundle = root.certificate,
  caCertificate,
  renewalTime = RENEWED,
}: Surroundings) {
  const leaf = (signer ?? root).issue("leaf", life);
  const caSecret = {
    metadata: { annotations: { "cert-manager.io/certificate-name": "the-ca" } },
    data: { "tls.crt": Buffer.from(signer?.certificate ?? "").toString("base64") },
  };
  const get = async (_: string, kind: string, __: string, name: string) => {
    if (kind === "Issuer" || kind === "ClusterIssuer")
      return { spec: signer ? { ca: { secretName: "ca" } } : { vault: {} } };
    if (kind === "Secret") return caSecret;
    if (name !== "the-ca") return { status: { renewalTime } };
    if (caCertificate instanceof Error) throw caCertificate;
    return caCertificate;
  };
  const kube = {
    get,
    configMapData: async () => ({ "ca.crt": bundle }),
    secretMaterial: async (_: string, name: string) =>
      name === "ca"
        ? { certificate: signer!.certificate, key: "", ...(above && { ca: above.certificate }) }
        : { certificate: leaf.certificate + (above ? signer!.certificate : ""), key: leaf.key },
  };
  return { kube, clock: { now: () => Date.parse("2026-02-01") } } as unknown as Ports;
}

const terms = async (spec: EtcdSpec, surroundings: Surroundings) =>
  (await readCertificateLifetimes(new Cluster(portsOf(surroundings), spec)))[0];
const caOf = async (surroundings: Surroundings) => (await terms(tlsSpec(3), surroundings))?.renewal?.by;
const renewed = { status: { renewalTime: "2034-01-01T00:00:00Z" } };

test("the terms of a leaf have its end, the end of its CA, and the times of its renewals", async () => {
  expect(await terms(tlsSpec(3), { signer: root })).toMatchObject({
    alias: "server",
    ends: Date.parse(ENDS),
    caEnds: Date.parse("2036-01-01T00:00:00Z"),
    renewal: { at: Date.parse(RENEWED), everyMs: Date.parse(RENEWED) - Date.parse(BORN) },
  });
});

test("a leaf that chains to no CA of the trust bundle has no end of its CA", async () => {
  const other = Authority.root("other").certificate;
  expect(await terms(tlsSpec(3), { signer: root, bundle: other })).not.toHaveProperty("caEnds");
});

describe("the terms of a CA", () => {
  test.each<[string, Surroundings, object]>([
    [
      "with a Certificate have its renewal, by default with another key",
      { signer: root, caCertificate: renewed },
      { trusted: true, renewal: { at: Date.parse("2034-01-01"), rekeys: true } },
    ],
    [
      "that keeps its key have a renewal with the same key",
      { signer: root, caCertificate: { ...renewed, spec: { privateKey: { rotationPolicy: "Never" } } } },
      { renewal: { rekeys: false } },
    ],
    [
      "whose Certificate may not be read have cert-manager's defaults",
      { signer: root, caCertificate: new Failure("forbidden", "forbidden") },
      { renewal: { at: Date.parse(BORN) + ((Date.parse("2036-01-01") - Date.parse(BORN)) * 2) / 3, rekeys: true } },
    ],
    [
      "below a trusted root have a renewal that does not matter for trust",
      { signer: lower, root, caCertificate: renewed },
      { trusted: true, renewal: { rekeys: false } },
    ],
    [
      "that members do not trust say so",
      { signer: root, bundle: Authority.root("other").certificate },
      { trusted: false },
    ],
  ])("%s", async (_, surroundings, expected) => {
    expect(await caOf(surroundings)).toMatchObject({ label: "Issuer data/ca-a", ...expected });
  });

  test.each([
    ["2027-01-31", true],
    ["2027-02-02", false],
  ])("name the Certificate if its new key, on %s, is less than a year away: %s", async (renewalTime, isNear) => {
    const { rekeying } = await caOf({ signer: root, caCertificate: { status: { renewalTime } } });
    expect(rekeying?.name).toBe(isNear ? "the-ca" : undefined);
  });

  test("that was renewed with the same key say when an update replaces its old certificate", async () => {
    const signer = root.renewed({ notBefore: new Date("2026-01-15"), notAfter: new Date("2037-01-01") });
    const exchangedFrom = Date.parse("2036-01-01") - 30 * 86_400_000;
    expect(await caOf({ signer })).toEqual({ label: "Issuer data/ca-a", trusted: true, exchangedFrom });
  });

  test("that is not known have only its issuer", async () => {
    expect(await caOf({})).toEqual({ label: "Issuer data/ca-a" });
  });

  test("without a Certificate have no renewal", async () => {
    expect(await caOf({ signer: root })).toEqual({ label: "Issuer data/ca-a", trusted: true });
  });
});

test("a leaf without a known renewal has none in its terms", async () => {
  const ports = portsOf({ signer: root });
  const get = async (...[, kind]: Parameters<Ports["kube"]["get"]>) =>
    kind === "Certificate" ? undefined : ({} as never);
  const silent = { ...ports, kube: { ...ports.kube, get } } as unknown as Ports;
  expect((await readCertificateLifetimes(new Cluster(silent, tlsSpec(3))))[0]).not.toHaveProperty("renewal");
});

test("a missing Secret, or one without a certificate, has no terms", async () => {
  for (const material of [undefined, { certificate: "", key: "" }]) {
    const kube = { ...portsOf({}).kube, secretMaterial: async () => material, configMapData: async () => undefined };
    expect(await readCertificateLifetimes(new Cluster({ kube } as unknown as Ports, tlsSpec(3)))).toEqual([]);
  }
});

test("a ClusterIssuer is named without a namespace", async () => {
  const spec = tlsSpec(3, { tls: { issuerRef: { kind: "ClusterIssuer", name: "shared" } } });
  expect((await terms(spec, { signer: root }))?.renewal?.by.label).toBe("ClusterIssuer shared");
});

test("leaves of the cluster's own CA have no renewal, because only an update renews them", async () => {
  expect(await terms(ownCaSpec(3), { signer: root })).not.toHaveProperty("renewal");
});

describe("the outputs", () => {
  test("have the time, and a line for each leaf and CA", async () => {
    const { trustHoldsUntil, trust } = await trustOutputs(
      new Cluster(portsOf({ signer: root, bundle: "" }), tlsSpec(3)),
    );
    expect(trustHoldsUntil).toBe("2026-03-02T00:00:00.000Z");
    expect(trust.slice(-1)).toEqual([
      "CA of Issuer data/ca-a: not trusted by the members yet, no renewal by cert-manager is known",
    ]);
  });

  test("are empty without TLS", async () => {
    expect(await trustOutputs(new Cluster(portsOf({}), plainSpec(3)))).toEqual({ trustHoldsUntil: "", trust: [] });
  });

  test("contain the error if something cannot be read, and do not fail the update", async () => {
    const kube = { configMapData: () => Promise.reject(new Failure("forbidden", "the user may not read it")) };
    const outputs = await trustOutputs(new Cluster({ kube } as unknown as Ports, tlsSpec(3)));
    expect(outputs).toEqual({ trustHoldsUntil: "", trust: ["not known: the user may not read it"] });
  });
});
