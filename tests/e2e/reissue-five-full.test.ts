import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario, type Scenario } from "./harness";
import { ALIASES } from "./harness/certificates/certificates";
import { caOf, issuerSettings, makeClusterIssuerOf, renew } from "./harness/certificates/issuers";

const ALL = [...ALIASES];

describeOnCluster("five members change their issuer", () => {
  const caOfA = (each: Scenario) => caOf(each.kube, each.issuerName, each.namespace);
  const { step, current } = onScenario({ name: "five", replicas: 5, issuerKind: "Issuer" }, async (scenario) => {
    const { kube, namespace, issuerName } = scenario;
    const sameAsA = await scenario.clusterIssuer("same", (_, name) =>
      makeClusterIssuerOf(kube, namespace, issuerName, name),
    );
    await scenario.stack.set(issuerSettings("ClusterIssuer", sameAsA));
  });

  describeCreation("created with TLS", step, current, "https");

  describeChange("another issuer of the same CA", step, current, {
    ...OVER_TLS,
    name: "ClusterIssuer to Issuer of one CA",
    edit: (each) => each.addTls(),
    passes: 0,
    renewed: ALL,
    trusts: caOfA,
  });

  describeChange("a new CA of the same issuer", step, current, {
    ...OVER_TLS,
    name: "new CA of the same issuer",
    edit: ({ kube, namespace, issuerName }) => renew(kube, namespace, issuerName),
    passes: 2,
    renewed: ALL,
    trusts: caOfA,
    plans: [
      { kind: "add-ca", subject: /^CN=\S+ etcd-ca/ },
      { kind: "reissue", certificate: "etcd-peer-cert" },
      { kind: "drop-ca", subject: /^CN=\S+ etcd-ca/ },
    ],
  });
});
