import { describeChange, describeOnCluster, eventually, OVER_TLS, onScenario } from "./harness";
import { readLeaf, readSecret, readSerials } from "./harness/certificates/certificates";
import { condition, makeAcmeIssuer, makeSelfSignedIssuer, renew } from "./harness/certificates/issuers";
import type { Kube } from "./harness/cluster/kube";
import { inspect } from "./harness/evidence/aftermath";

const API = "cert-manager.io/v1";
const SERVER = "etcd-server-cert";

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

describeOnCluster("certificates that change outside of updates, and through each field of tls.certificates[]", () => {
  const { step, current } = onScenario({ name: "specs", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeSelfSignedIssuer(scenario.kube, scenario.namespace, "self-signed");
    await makeAcmeIssuer(scenario.kube, scenario.namespace, "acme");
    await scenario.addTls();
    await scenario.stack.set({ "etcd:tls.certificates[0].alias": "server" });
  });

  step("created with TLS", () => current().stack.up({ skipPreview: true }));

  describeChange("a Certificate that somebody edited", step, current, {
    ...OVER_TLS,
    name: "Certificate edited by hand",
    edit: ({ kube, namespace }) => editByHand(kube, namespace),
    passes: 0,
    renewed: ["server"],
    plans: [{ kind: "restore-certificate", certificate: SERVER }],
  });

  describeChange("a Certificate that somebody deleted", step, current, {
    ...OVER_TLS,
    name: "Certificate deleted by hand",
    edit: ({ kube, namespace }) => kube.delete(API, "Certificate", SERVER, namespace),
    passes: 0,
    plans: [{ kind: "restore-certificate", certificate: SERVER }],
  });

  describe("a renewal by cert-manager itself", () => {
    step(
      "needs no update: the next preview is empty",
      async () => {
        const before = await readSerials(current());
        const pods = await identities();
        for (const alias of ["server", "peer", "client"]) {
          await renew(current().kube, current().namespace, `etcd-${alias}-cert`);
        }
        const after = await readSerials(current());
        expect(Object.keys(after).filter((alias) => after[alias as "server"] === before[alias as "server"])).toEqual(
          [],
        );
        await current().stack.preview({ expectNoChanges: true });
        expect(await identities()).toEqual(pods);
      },
      180_000,
    );

    step(
      "lets a deleted pod rejoin members that still use the old certificates",
      async () => {
        const { kube, namespace } = current();
        await kube.delete("v1", "Pod", "etcd-1", namespace);
        await current().membersUp();
      },
      300_000,
    );

    step(
      "reaches every member as soon as the kubelet has synced the Secrets",
      async () => {
        await eventually("the renewed certificates on every port", 180_000, async () => {
          const { server, peer } = await readSerials(current());
          const { served } = await inspect(current(), current().folder, "");
          return served.every(({ port, serial }) => serial === (port === "2379" ? server : peer));
        });
        await current().stack.preview({ expectNoChanges: true });
        await current().stack.up({ skipPreview: true, expectNoChanges: true });
      },
      300_000,
    );
  });

  step("a self-signed issuer and an ACME issuer are refused", async () => {
    const { stack } = current();
    const config = stack.saveConfig();
    const before = { pods: await identities(), serials: await readSerials(current()) };
    await stack.set({
      "etcd:tls.issuerRef.name": "acme",
      ...underServer({ "issuerRef.kind": "Issuer", "issuerRef.name": "self-signed" }),
    });
    const printed = await stack.previewRefused();
    stack.restoreConfig(config);
    expect(printed).toContain("self-signed is self-signed: each certificate");
    expect(printed).toContain("acme is an ACME issuer: it returns no CA");
    expect({ pods: await identities(), serials: await readSerials(current()) }).toEqual(before);
  });

  describeChange(
    "all that the server certificate contains, and the peer's renewBefore, which reissues nothing",
    step,
    current,
    {
      ...OVER_TLS,
      name: "subject, names, duration, key and usages",
      edit: ({ stack }) =>
        stack.set({
          ...underServer(FIELDS),
          "etcd:tls.certificates[1].alias": "peer",
          "etcd:tls.certificates[1].renewBefore": "12h",
        }),
      passes: 0,
      renewed: ["server"],
    },
  );

  step("the server certificate has each field", async () => {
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

  const secretNames = { server: "etcd-server-tls" };

  describeChange("another Secret, with restartPolicy Always", step, current, {
    ...OVER_TLS,
    name: "secretName, restartPolicy Always",
    edit: ({ stack }) =>
      stack.set({ ...underServer({ secretName: secretNames.server }), "etcd:tls.restartPolicy": "Always" }),
    passes: 1,
    renewed: ["server"],
    secretNames,
  });

  function identities(): Promise<string[]> {
    return current().kube.identities(current().namespace);
  }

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

/** Adds a DNS name to a Certificate, and waits until cert-manager has reissued it. */
async function editByHand(kube: Kube, namespace: string): Promise<void> {
  const metadata = { name: SERVER, namespace };
  const read = async () => {
    const found = await kube.get(API, "Certificate", SERVER, namespace);
    if (!found) throw new Error(`there is no Certificate ${SERVER}`);
    return found as typeof found & { metadata: { generation?: number }; spec: { dnsNames: string[] } };
  };
  const dnsNames = [...(await read()).spec.dnsNames, "edited.example.org"];
  await kube.apply({ apiVersion: API, kind: "Certificate", metadata, spec: { dnsNames } });
  await eventually("the edited Certificate to be issued", 60_000, async () => {
    const found = await read();
    const seen = condition(found, "Ready")?.observedGeneration === found.metadata.generation;
    return seen && !condition(found, "Issuing");
  });
}
