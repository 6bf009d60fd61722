import {
  describeChange,
  describeCreation,
  describeOnCluster,
  eventually,
  OVER_TLS,
  onScenario,
  type Scenario,
} from "./harness";
import { caOf, makeIssuer } from "./harness/certificates/issuers";
import { shakeHands } from "./harness/certificates/tls-probe";
import { readAdmission } from "./harness/load/etcd-writer";
import { foreignCredentials } from "./harness/load/foreign-client";

describeOnCluster("client authentication, TLS versions and trusted CAs", () => {
  const caOfA = (each: Scenario) => caOf(each.kube, each.issuerName, each.namespace);
  const bothCas = async (each: Scenario) => `${await caOfA(each)}\n${await caOf(each.kube, "foreign", each.namespace)}`;
  const { step, current } = onScenario({ name: "clients", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "foreign");
    const metadata = { name: "client-cas", namespace: scenario.namespace };
    const ca = await caOf(scenario.kube, "foreign", scenario.namespace);
    await scenario.kube.apply({ apiVersion: "v1", kind: "ConfigMap", metadata, data: { "ca.crt": ca } });
    await scenario.addTls();
    await scenario.stack.set({
      "etcd:tls.client.auth": "none",
      "etcd:tls.minVersion": "TLS1.3",
      "etcd:tls.trustedCAs[0].configMap.name": "client-cas",
    });
  });

  describeCreation(
    "created with TLS 1.3 only, without client certificates, and with a CA from a ConfigMap",
    step,
    current,
    "https",
    {
      admits: { anonymousTls: true },
    },
  );

  step("Pulumi has warned of the open port", () => {
    expect(current().stack.printed).toContain("anyone who can reach port 2379 has access");
  });

  step("every member refuses clients that support only TLS 1.2", async () => {
    for (const { error } of await shakeHands(current(), "TLSv1.2")) expect(error).toMatch(/protocol version/i);
    for (const { protocol } of await shakeHands(current(), "TLSv1.3")) expect(protocol).toBe("TLSv1.3");
  });

  describeChange("client certificates and TLS 1.2, with one cipher suite", step, current, {
    ...OVER_TLS,
    name: "client.auth required, cipherSuites",
    edit: async ({ stack }) => {
      await stack.unset("etcd:tls.client");
      await stack.unset("etcd:tls.minVersion");
      await stack.set({ "etcd:tls.cipherSuites[0]": "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256" });
    },
    passes: 1,
    renewed: [],
    trusts: bothCas,
  });

  step("every member uses that suite with clients that support only TLS 1.2", async () => {
    for (const handshake of await shakeHands(current(), "TLSv1.2")) {
      expect(handshake).toEqual({ protocol: "TLSv1.2", cipher: "ECDHE-RSA-AES128-GCM-SHA256" });
    }
  });

  step("a client with a certificate of the other CA is accepted", async () => {
    expect(await foreignClient()).toEqual(["accepted", "accepted", "accepted"]);
  });

  describeChange("the other CA is no longer trusted", step, current, {
    ...OVER_TLS,
    name: "trustedCAs removed",
    edit: ({ stack }) => stack.unset("etcd:tls.trustedCAs"),
    passes: 1,
    renewed: [],
    trusts: caOfA,
    plans: [{ kind: "drop-ca", subject: /^CN=\S+ foreign/ }],
  });

  step("the client is refused", async () => {
    expect(await foreignClient()).toEqual(["refused", "refused", "refused"]);
  });

  /** Whether each member accepts a client with a certificate of the other CA. */
  async function foreignClient(): Promise<string[]> {
    const credentials = await eventually("the other CA's client certificate", 60_000, () =>
      foreignCredentials(current(), "foreign"),
    );
    const settings = { members: current().members, credentials, prefix: "", keysFile: `${current().folder}/foreign` };
    const admission = await readAdmission(current().environment, settings);
    return admission.map(({ tls }) => tls.split(":")[0] ?? "");
  }
});
