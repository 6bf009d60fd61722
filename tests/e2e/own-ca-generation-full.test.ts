import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";

describeOnCluster("a cluster with the CA of tls.ca", () => {
  const { step, current } = onScenario({ name: "own-ca", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.takeCertificatesFrom("ca", { "etcd:tls.ca.generation": "1" });
  });

  describeCreation("created with TLS", step, current, "https");

  describeChange("a new generation of the CA", step, current, {
    ...OVER_TLS,
    name: "generation",
    edit: ({ stack }) => stack.set({ "etcd:tls.ca.generation": "2" }),
    passes: 2,
    renewed: ["server", "peer", "client"],
    trusts: async ({ stack }) => (await stack.outputs<{ caBundle: string }>()).caBundle,
    says: [
      "trust bundle: add CN=etcd CA 2",
      /widen: restart etcd-0/,
      "wait until every member serves its new certificates",
      "trust bundle: drop CN=etcd CA",
      /settle: restart etcd-0/,
    ],
  });
});
