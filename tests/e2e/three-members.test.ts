import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";
import { caOf, issuerSettings } from "./harness/certificates/issuers";

describeOnCluster("three members", () => {
  let issuerB: string;
  const { step, current } = onScenario({ name: "three", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    issuerB = await scenario.clusterIssuer("b");
  });

  describeCreation("created without TLS", step, current, "http");

  describeChange("adding TLS", step, current, {
    name: "add",
    from: "http",
    to: "https",
    edit: (each) => each.addTls(),
    document: "previews/add-tls.txt",
  });

  describeChange("another issuer, with another CA", step, current, {
    ...OVER_TLS,
    name: "issuer",
    edit: ({ stack }) => stack.set(issuerSettings("ClusterIssuer", issuerB)),
    passes: 2,
    renewed: ["server", "peer", "client"],
    trusts: ({ kube }) => caOf(kube, issuerB),
    says: [
      /ask ClusterIssuer \S+-b for its CA/,
      /trust bundle: add CN=cert-manager \S+-b/,
      /widen: restart etcd-0/,
      "wait until every member serves its new certificates",
      /trust bundle: drop CN=\S+ etcd-ca/,
      /settle: restart etcd-0/,
      "port 2380 admits every certificate of ClusterIssuer",
      "can read and change the data",
    ],
  });

  describeChange("rotation", step, current, {
    ...OVER_TLS,
    name: "rotate",
    edit: ({ stack }) => stack.set({ "etcd:tls.rotate": "first" }),
    passes: 0,
    renewed: ["server", "peer", "client"],
    // The same token again does nothing: further updates are part of every change.
  });

  describeChange("removing TLS", step, current, {
    name: "remove",
    from: "https",
    to: "http",
    edit: (each) => each.removeTls(),
    document: "previews/remove-tls.txt",
  });
});
