import { describeChange, describeCreation, describeOnCluster, OVER_TLS, onScenario } from "./harness";
import { toVersion, V3_5, V3_6, withoutImages } from "./harness/operations/versions";

/** What matters is how the old member stops, so each change tests the release that ran before it. */
const ONE_RESTART = { ...OVER_TLS, passes: 1, renewed: [], keepsStreams: true };

describeOnCluster("older releases of etcd with a port for HTTP", describeReleases, withoutImages);

function describeReleases() {
  const { step, current } = onScenario(
    { name: "http-port-old", replicas: 3, issuerKind: "Issuer" },
    async (scenario) => {
      await scenario.addTls();
      await scenario.stack.set({
        "etcd:settings.httpPort": "2383",
        "etcd:pod.liveness": "leader",
      });
      await toVersion(scenario, V3_5);
    },
  );

  describeCreation(`created with etcd ${V3_5}`, step, current, "https");

  describeChange(`etcd ${V3_5} to ${V3_6}`, step, current, {
    ...ONE_RESTART,
    name: "3.5 to 3.6",
    edit: (scenario) => toVersion(scenario, V3_6),
  });

  describeChange(`closing the port on etcd ${V3_6}`, step, current, {
    ...ONE_RESTART,
    name: "close the port",
    edit: ({ stack }) => stack.unset("etcd:settings"),
  });
}
