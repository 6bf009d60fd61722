import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario, type Scenario } from "./harness";
import { ALIASES } from "./harness/certificates/certificates";
import { caOf, issuerSettings, makeClusterIssuerOf, renew } from "./harness/certificates/issuers";

const ALL = [...ALIASES];

describeOnCluster("five members change their issuer", () => {
  let sameAsA: string;
  const caOfA = (each: Scenario) => caOf(each.kube, each.issuerName, each.namespace);
  const { step, current } = onScenario({ name: "five", replicas: 5, issuerKind: "Issuer" }, async (scenario) => {
    const { kube, namespace, issuerName } = scenario;
    sameAsA = await scenario.clusterIssuer("same", (_, name) => makeClusterIssuerOf(kube, namespace, issuerName, name));
    await scenario.addTls();
  });

  describeCreation("created with TLS", step, current, "https");

  describeChange("another issuer of the same CA", step, current, {
    ...OVER_TLS,
    name: "Issuer to ClusterIssuer of one CA",
    edit: ({ stack }) => stack.set(issuerSettings("ClusterIssuer", sameAsA)),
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
    says: [
      /trust bundle: add CN=\S+ etcd-ca/,
      /reissue Certificate etcd-peer-cert/,
      /trust bundle: drop CN=\S+ etcd-ca/,
    ],
  });
});
