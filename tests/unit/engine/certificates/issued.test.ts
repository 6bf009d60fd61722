import { certificateName } from "../../../../config";
import type { CertificateSpec } from "../../../../config/types";
import { assertCertificates, awaitCertificates, checkMaterial } from "../../../../engine/certificates";
import { Cluster } from "../../../../engine/cluster/cluster";
import type { SecretMaterial } from "../../../../engine/ports";
import type { KubeObject } from "../../../../manifests";
import { ownCaSpec, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";
import { Authority, type IssueOptions } from "../../../simulation/world/pki";

const ca = Authority.root("ca");
const asked = {
  ...tlsSpec(3).tls!.certificates[0]!,
  dnsNames: ["db.data.svc", "*.db-pods.data.svc"],
  ipAddresses: ["127.0.0.1", "::1"],
  uris: ["spiffe://data/db"],
  emailAddresses: ["ops@example.org"],
};

const issue = (options: IssueOptions = {}, from = ca) => ({
  ...from.issue("db", { names: asked, ...options }),
  ca: "",
});

const check = (material: SecretMaterial, spec: CertificateSpec, bundle: string, now = Date.now()) =>
  checkMaterial(material, spec, bundle, now);

describe("a leaf is checked", () => {
  test("and nothing is wrong", () => {
    expect(check(issue(), asked, ca.certificate)).toBeUndefined();
  });

  test("and an IPv6 address matches in every spelling", () => {
    const spelled = { ...asked, ipAddresses: ["0:0:0:0:0:0:0:1", "127.0.0.1"] };
    expect(check(issue(), spelled, ca.certificate)).toBeUndefined();
  });

  test.each<[string, () => string | undefined, string]>([
    ["for a missing certificate", () => check({ ...issue(), certificate: "" }, asked, ca.certificate), "is missing"],
    [
      "for the key of another certificate",
      () => check({ ...issue(), key: issue().key }, asked, ca.certificate),
      "the certificate does not match its key",
    ],
    [
      "for another CA",
      () => check(issue({}, Authority.root("x")), asked, ca.certificate),
      "does not chain to a trusted CA",
    ],
    ["against an empty trust bundle", () => check(issue(), asked, ""), "does not chain to a trusted CA"],
    [
      "for the end of its validity",
      () => check(issue({ notAfter: new Date("2021-01-01") }), asked, ca.certificate),
      "the certificate expired on Jan  1 00:00:00 2021 GMT",
    ],
    [
      "for the beginning of its validity",
      () => check(issue(), asked, ca.certificate, Date.parse("2001-01-01")),
      "the certificate is not valid before",
    ],
    ...(["dnsNames", "ipAddresses", "uris", "emailAddresses"] as const).map(
      (field): [string, () => string | undefined, string] => [
        `for missing ${field}`,
        () => check(issue({ names: { ...asked, [field]: [] } }), asked, ca.certificate),
        `the certificate lacks ${asked[field].join(", ")}`,
      ],
    ),
  ])("%s", (_, found, wrong) => {
    expect(found()).toContain(wrong);
  });
});

describe("the wait for cert-manager reports a Certificate that is", () => {
  const spec = tlsSpec(3, { rollout: { stepTimeout: "60s", issueTimeout: "10s" } });
  const name = certificateName(spec, "peer");

  /** Changes one thing in a cluster that has all certificates. Returns the error of the wait, or "issued". */
  async function wait(change: (scenario: Scenario, certificate: Record<string, never>) => void): Promise<string> {
    const scenario = await Scenario.settled(spec);
    const { certificates } = scenario.world.certManager;
    const certificate = { ...certificates.get(name)! };
    certificates.set(name, certificate);
    change(scenario, certificate as unknown as Record<string, never>);
    return scenario.faults
      .run((ports) => awaitCertificates(new Cluster(ports, spec)))
      .then(
        () => "issued",
        (error: Error) => error.message,
      );
  }

  const status = (condition: object) => (_: Scenario, certificate: { status?: object }) => {
    certificate.status = { conditions: [condition], revision: 1 };
  };

  test("issued", async () => {
    expect(await wait(() => {})).toBe("issued");
  });

  test.each<[string, (scenario: Scenario, certificate: { status?: object }) => void, string]>([
    ["gone", ({ world }) => void world.certManager.certificates.delete(name), "it does not exist"],
    ["not processed yet", (_, certificate) => void delete certificate.status, "cert-manager has not processed it yet"],
    [
      "Ready for an older generation",
      status({ type: "Ready", status: "True", observedGeneration: 0 }),
      "cert-manager has not seen its newest version yet",
    ],
    [
      "not Ready",
      status({ type: "Ready", status: "False", observedGeneration: 9, message: "Issuing certificate" }),
      "Issuing certificate",
    ],
    ["being issued", status({ type: "Issuing", status: "True", reason: "Renewing" }), "being issued (Renewing)"],
    ["failed", status({ type: "Issuing", status: "False", message: "denied" }), "could not be issued: denied"],
    [
      "without its Secret",
      ({ world }) => void world.certManager.secrets.delete(name),
      `Secret ${name} does not exist yet`,
    ],
    [
      "still issued by another issuer",
      ({ world }) => {
        const secret = structuredClone(world.certManager.secrets.get(name)!);
        secret.object.metadata.annotations!["cert-manager.io/issuer-name"] = "former";
        world.certManager.secrets.set(name, secret);
      },
      `Secret ${name}: still issued by Issuer former, not by Issuer ca-a`,
    ],
    ...[{}, undefined].map((annotations): [string, (scenario: Scenario) => void, string] => [
      `in a Secret that cert-manager has not written, ${annotations ? "with" : "without"} annotations`,
      ({ world }) => {
        const secret = structuredClone(world.certManager.secrets.get(name)!);
        Object.assign(secret.object.metadata, { annotations });
        world.certManager.secrets.set(name, secret);
      },
      `Secret ${name}: it names no issuer, so cert-manager has not written it`,
    ]),
    [
      "signed by a CA that the members do not trust",
      ({ world }) => void Object.assign(world.certManager.secrets.get(name)!, issueFor("other")),
      `Secret ${name}: the certificate does not chain to a trusted CA`,
    ],
  ])("%s", async (_, change, reason) => {
    const message = await wait(change as never);
    expect(message).toContain(`waited 10 s for Certificate data/${name} to be issued: `);
    expect(message).toContain(reason);
  });

  test("issued, although the trust bundle is missing: no leaf chains to it", async () => {
    const message = await wait(({ world }) => void world.configMaps.delete("db-trust-bundle"));
    expect(message).toContain("the certificate does not chain to a trusted CA");
  });

  test.each([
    ["without TLS", plainSpec(3)],
    ["with the cluster's own CA", ownCaSpec(3)],
  ])("not needed %s: nothing is read", async (_, other) => {
    const scenario = await Scenario.settled(other);
    const asked: string[] = [];
    await scenario.faults.run((ports) => {
      const get = async (...args: Parameters<typeof ports.kube.get>) => {
        asked.push(args[1]);
        return ports.kube.get(...args);
      };
      return awaitCertificates(new Cluster({ ...ports, kube: override(ports.kube, { get }) }, other));
    });
    expect(asked).toEqual([]);
  });

  test("waiting, with the reason from the newest CertificateRequest", async () => {
    const request = (revision: number, message: string): KubeObject => ({
      apiVersion: "cert-manager.io/v1",
      kind: "CertificateRequest",
      metadata: {
        name: `r${revision}`,
        annotations: {
          "cert-manager.io/certificate-name": name,
          "cert-manager.io/certificate-revision": String(revision),
        },
      },
      status: {
        conditions: [
          { type: "Approved", status: "True", message: "approved" },
          { type: "Ready", status: "False", reason: "Pending", message },
        ],
      },
    });
    const message = await wait((scenario, certificate) => {
      status({ type: "Issuing", status: "True", reason: "Renewing" })(scenario, certificate);
      scenario.world.requests.push(request(9, "old"), request(10, "issuer not found"));
    });
    expect(message).toMatch(/being issued \(Renewing\); Pending: issuer not found$/);
  });

  function issueFor(authority: string) {
    const certificate = spec.tls!.certificates.find(({ alias }) => alias === "peer")!;
    return Authority.root(authority).issue("db", { names: certificate });
  }
});

describe("certificates that cert-manager does not issue", () => {
  async function demanded(change: (scenario: Scenario) => void, finalCas?: string): Promise<string> {
    const spec = ownCaSpec();
    const scenario = await Scenario.settled(spec);
    change(scenario);
    return scenario.faults
      .run((ports) => assertCertificates(new Cluster(ports, spec), finalCas))
      .then(
        () => "all exist",
        (error: Error) => error.message,
      );
  }

  test("must exist", async () => {
    expect(await demanded(() => {})).toBe("all exist");
    const missing = await demanded(({ world }) => void world.certManager.secrets.delete("db-peer-own-cert"));
    expect(missing).toMatch(
      /^Secret data\/db-peer-own-cert: it does not exist.* Run the update again.* `pulumi up --refresh`/,
    );
  });

  test("must have a trusted CA, which none has if the trust bundle is missing", async () => {
    const message = await demanded(({ world }) => void world.configMaps.delete("db-trust-bundle"));
    expect(message).toMatch(/^Secret data\/db-server-own-cert: .* does not chain to a trusted CA/);
  });

  test("must have a CA that stays trusted", async () => {
    expect(await demanded(() => {}, ca.certificate)).toMatch(/does not chain to a trusted CA/);
  });
});
