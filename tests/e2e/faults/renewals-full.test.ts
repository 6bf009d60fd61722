import { describeCreation, describeOnCluster, onScenario } from "../harness";
import { describeRepair } from "../harness/cases/repair";

describeOnCluster("faults: renewals without an update in between", () => {
  const { step, current } = onScenario({ name: "renewals", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    scenario.addTls(),
  );

  describeCreation("created with TLS", step, current, "https");

  describeRepair(step, current, "members keep their existing connections", []);
  describeRepair(step, current, "then all pods were deleted", ["etcd-0", "etcd-1", "etcd-2"]);
});
