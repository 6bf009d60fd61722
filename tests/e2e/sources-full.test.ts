import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";
import { ALIASES, readSecret } from "./harness/certificates/certificates";
import { given, giveSecrets } from "./harness/certificates/given-secrets";
import { caOf, makeIssuer, renew } from "./harness/certificates/issuers";
import { verifyByOpenssl } from "./harness/certificates/openssl";
import { findSecrets } from "./harness/evidence/secret-scan";
import { expire } from "./harness/program/state-time";
import { CA_RESTARTS, restartFor } from "./harness/program/step-pattern";

describeOnCluster("certificates from tls.ca, then from Secrets of another owner", () => {
  const { step, current } = onScenario({ name: "sources", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    scenario.takeCertificatesFrom("ca", { "etcd:tls.ca.subject.organizations[0]": "Example" }),
  );

  describeCreation("created with tls.ca", step, current, "https");

  step("every certificate verifies under the CA", async () => {
    for (const alias of ALIASES) {
      const { "tls.crt": leaf = "", "ca.crt": ca = "" } = (await readSecret(current(), alias)) ?? {};
      verifyByOpenssl(current().folder, leaf, ca);
    }
  });

  step("the CA's key is in the state, encrypted, and nowhere else", async () => {
    const { stack, kube, namespace } = current();
    const pem = await stack.revealed("PrivateKey", "etcd-ca-1", "privateKeyPem");
    const [begin = "", firstLine = ""] = pem.split("\n");
    expect(begin).toBe("-----BEGIN EC PRIVATE KEY-----");
    expect(firstLine).toHaveLength(64);
    // The first line of a P-256 key has the private part. The other lines have the public key, which is no secret.
    const key = { name: "the CA's key", bytes: Buffer.from(firstLine) };
    expect(findSecrets(await stack.exportState(), [key])).toEqual([]);
    expect(findSecrets(stack.printed, [key])).toEqual([]);
    for (const kind of ["Secret", "ConfigMap"]) {
      const objects = await kube.list("v1", kind, namespace);
      expect(objects.length).toBeGreaterThan(0);
      for (const { data = {} } of objects as { data?: Record<string, string> }[]) {
        const texts = Object.values(data).map((value) => `${value}\n${Buffer.from(value, "base64").toString()}`);
        expect(findSecrets(texts.join("\n"), [key])).toEqual([]);
      }
    }
  });

  describeChange("a certificate that is due for renewal", step, current, {
    ...OVER_TLS,
    name: "due leaf, own CA",
    edit: (each) => expire(each, "LocallySignedCert", "etcd-peer"),
    passes: 0,
    renewed: ["peer"],
    says: [/LocallySignedCert etcd-peer replace/],
    plans: [{ kind: "await-serving" }],
  });

  describeChange("a CA that is due for renewal", step, current, {
    ...OVER_TLS,
    name: "due CA, own CA",
    edit: (each) => expire(each, "SelfSignedCert", "etcd-ca-1"),
    // With the same key: members accept what it signs.
    passes: 1,
    renewed: [...ALIASES],
    says: [/SelfSignedCert etcd-ca-1 replace/],
    plans: [{ kind: "add-ca", subject: /^O=Example, CN=etcd CA$/, isRenewed: true }, restartFor("drop-old-ca")],
  });

  // The simulation has the moves between all pairs of sources.
  describeChange("a move to tls.secrets", step, current, {
    ...OVER_TLS,
    name: "from tls.ca to tls.secrets",
    edit: async (each) => {
      await makeIssuer(each.kube, each.namespace, "corp-a");
      await each.takeCertificatesFrom("secrets", await giveSecrets(each, "corp-a"));
    },
    passes: 2,
    renewed: [...ALIASES],
    plans: [{ kind: "add-ca" }, { kind: "drop-ca" }, ...CA_RESTARTS],
    trusts: ({ kube, namespace }) => caOf(kube, "corp-a", namespace),
  });

  describeChange("a certificate that its owner has renewed", step, current, {
    ...OVER_TLS,
    name: "renewal, given Secrets",
    edit: ({ kube, namespace }) => renew(kube, namespace, given("server")),
    passes: 0,
    renewed: ["server"],
    plans: [{ kind: "await-serving" }],
  });

  step("a destroy does not delete the Secrets of the other owner", async () => {
    const { stack, kube, namespace } = current();
    await stack.destroy("--skip-preview");
    const kept = await Promise.all(
      (["server", "peer", "client"] as const).map((alias) => kube.get("v1", "Secret", given(alias), namespace)),
    );
    expect(kept).not.toContain(undefined);
  });
});
