import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";
import { ALIASES, readLeaf, readSecret } from "./harness/certificates/certificates";

const FIELDS = {
  "subject.organizations[0]": "Example",
  "subject.localities[0]": "Portland",
  "dnsNames[0]": "etcd.example.org",
  "ipAddresses[0]": "10.32.0.1",
  "uris[0]": "spiffe://example.org/etcd",
  "emailAddresses[0]": "etcd@example.org",
  duration: "48h",
  "privateKey.algorithm": "ECDSA",
  "privateKey.size": "384",
  "privateKey.encoding": "PKCS8",
  "usages[0]": "code signing",
};

describeOnCluster("each field of tls.certificates[]", () => {
  const { step, current } = onScenario({ name: "specs", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.addTls();
    await scenario.stack.set({ "etcd:tls.certificates[0].alias": "server" });
  });

  describeCreation("created with TLS", step, current, "https");

  describeChange("all that the server certificate contains", step, current, {
    ...OVER_TLS,
    name: "subject, names, duration, key and usages",
    edit: ({ stack }) => stack.set(underServer(FIELDS)),
    passes: 0,
    renewed: ["server"],
  });

  step("the leaf has each of them", async () => {
    const { subject, names, hours, key, usages } = await describeLeaf();
    expect(subject).toMatch(/L=Portland[\s\S]*O=Example/);
    for (const name of [
      "DNS:etcd.example.org",
      "IP Address:10.32.0.1",
      "URI:spiffe://example.org/etcd",
      "email:etcd@example.org",
    ])
      expect(names).toContain(name);
    expect(hours).toBeCloseTo(48, 0);
    expect(key).toBe("ec secp384r1");
    expect(usages).toContain("1.3.6.1.5.5.7.3.3");
  });

  describeChange("renewBefore, which it does not contain", step, current, {
    ...OVER_TLS,
    name: "renewBefore",
    edit: ({ stack }) => stack.set(underServer({ renewBefore: "12h" })),
    passes: 0,
    renewed: [],
  });

  const secretNames = { server: "etcd-server-tls" };

  describeChange("another Secret, and members that restart after every reissue", step, current, {
    ...OVER_TLS,
    name: "secretName, restartPolicy Always",
    edit: ({ stack }) =>
      stack.set({ ...underServer({ secretName: secretNames.server }), "etcd:tls.restartPolicy": "Always" }),
    passes: 1,
    renewed: ["server"],
    secretNames,
  });

  describeChange("rotation with a restart", step, current, {
    ...OVER_TLS,
    name: "rotate with restartPolicy Always",
    edit: ({ stack }) => stack.set({ "etcd:tls.rotate": "first" }),
    passes: 1,
    renewed: [...ALIASES],
    secretNames,
  });

  async function describeLeaf() {
    const leaf = await readLeaf(current(), "server");
    if (!leaf) throw new Error("there is no server certificate");
    const { asymmetricKeyType, asymmetricKeyDetails } = leaf.publicKey;
    expect(await readSecret(current(), "server")).toMatchObject({ "tls.key": expect.stringContaining("PRIVATE KEY") });
    return {
      subject: leaf.subject,
      names: leaf.subjectAltName ?? "",
      hours: (Date.parse(leaf.validTo) - Date.parse(leaf.validFrom)) / 3_600_000,
      key: `${asymmetricKeyType} ${asymmetricKeyDetails?.namedCurve ?? asymmetricKeyDetails?.modulusLength}`,
      usages: leaf.keyUsage ?? [],
    };
  }
});

function underServer(fields: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(fields).map(([path, value]) => [`etcd:tls.certificates[0].${path}`, value]));
}
