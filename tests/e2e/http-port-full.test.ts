import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";

describeOnCluster("three members with a port for HTTP", () => {
  const { step, current } = onScenario({ name: "http-port", replicas: 3, issuerKind: "Issuer" }, ({ stack }) =>
    stack.set({ "etcd:settings.httpPort": "2383" }),
  );

  describeCreation("created without TLS", step, current, "http");

  describeChange("adding TLS", step, current, {
    name: "add",
    from: "http",
    to: "https",
    edit: (each) => each.addTls(),
  });

  describeChange("rotation", step, current, {
    ...OVER_TLS,
    name: "rotate",
    edit: ({ stack }) => stack.set({ "etcd:tls.rotate": "first" }),
    passes: 0,
    renewed: ["server", "peer", "client"],
  });

  describeChange("removing TLS", step, current, {
    name: "remove",
    from: "https",
    to: "http",
    edit: (each) => each.removeTls(),
  });
});
