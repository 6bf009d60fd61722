import { X509Certificate } from "node:crypto";
import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";
import { issueStranger, portsOpenTo } from "./harness/certificates/admission";

// The one file with the defaults of the first release, under which the peer port is open to every certificate of the issuer.
describeOnCluster("whom the ports admit", () => {
  const options = { name: "admission", replicas: 3, issuerKind: "Issuer", oldDefaults: true };
  const { step, current } = onScenario(options, async (scenario) => {
    await scenario.addTls();
    await issueStranger(scenario, "etcd-ca", "stranger");
    await issueStranger(scenario, "etcd-ca", "web", ["web.example.org"]);
  });
  const open = (secretName) => portsOpenTo(current(), secretName);

  describeCreation("created with a shared issuer", step, current, "https");

  step("every certificate of the issuer opens both ports", async () => {
    expect(await open("stranger")).toEqual([2379, 2380]);
  });

  describeChange("both limits turned on", step, current, {
    ...OVER_TLS,
    name: "limits on",
    edit: ({ stack }) =>
      stack.set({ "etcd:tls.peer.membersOnly": "true", "etcd:tls.client.allowedNames[0]": "web.example.org" }),
    passes: 1,
    renewed: ["client"],
    says: ["those for web.example.org", "port 2380 admits only members", "HTTP gateway"],
  });

  step("only the listed name opens the client port, and neither opens the peer port", async () => {
    expect([await open("stranger"), await open("web")]).toEqual([[], [2379]]);
  });

  describeChange("both limits turned off", step, current, {
    ...OVER_TLS,
    name: "limits off",
    edit: async ({ stack }) => {
      await stack.unset("etcd:tls.client");
      await stack.unset("etcd:tls.peer");
    },
    // The client port opens before the client certificate loses its name, the peer port afterwards.
    passes: 2,
    renewed: ["client"],
  });
});

describeOnCluster("the certificates of tls.issuer", () => {
  const { step, current } = onScenario(
    { name: "admission-own", replicas: 1, issuerKind: "Issuer" },
    async ({ stack }) => {
      await stack.set({ "etcd:tls.issuer.generation": "1" });
      await stack.up({ skipPreview: true });
    },
  );

  step(
    "a certificate for an application restarts nothing, and may have no common name",
    async () => {
      const { stack, kube, namespace } = current();
      const before = await kube.identities(namespace, [["v1", "Pod"]]);
      await stack.set({ "etcd:tls.clients[0].name": "apisix", "etcd:tls.clients[0].commonName": "" });
      await stack.up();
      const { clientSecretNames } = await stack.outputs();
      const { data } = await kube.get("v1", "Secret", clientSecretNames.apisix, namespace);
      const leaf = new X509Certificate(Buffer.from(data["tls.crt"], "base64"));
      expect([leaf.subject, leaf.keyUsage]).toEqual(["", ["1.3.6.1.5.5.7.3.2"]]);
      expect(await portsOpenTo(current(), clientSecretNames.apisix)).toEqual([2379]);
      expect(await kube.identities(namespace, [["v1", "Pod"]])).toEqual(before);
    },
    180_000,
  );

  step("another key of the same CA is refused before cert-manager sees it, also without a preview", async () => {
    const { stack, kube, namespace } = current();
    await stack.set({ "etcd:tls.issuer.privateKey.algorithm": "RSA" });
    await expect(stack.up({ skipPreview: true })).rejects.toThrow(/etcd:tls.issuer.generation to 2/);
    const ca = await kube.get("cert-manager.io/v1", "Certificate", "etcd-issuer-ca-1", namespace);
    expect(ca.spec.privateKey.algorithm).toBe("ECDSA");
  });
});
