import { setTimeout as sleep } from "node:timers/promises";
import { describeCreation, describeFault, describeOnCluster, onScenario } from "../harness";
import { pauseProcess, withoutControlPlane } from "../harness/cluster/control-plane";
import { restarting } from "../harness/faults/restarting";
import { whileRestarting } from "../harness/program/moments";

describeOnCluster("faults: the API server stops responding", describeApiServer, withoutControlPlane);

function describeApiServer(): void {
  const { step, current } = onScenario({ name: "api-server", replicas: 3, issuerKind: "Issuer" });

  describeCreation("created without TLS", step, current, "http");

  describeFault("The API server stops responding", step, current, {
    during: "adding TLS",
    fault: "the API server does not respond for a minute while a member restarts in the second pass",
    from: "http",
    to: "https",
    edit: (each) => each.addTls(),
    happens: async (run) => {
      const update = run.start();
      await run.scenario.memberDown(restarting(await update.said(whileRestarting(2))));
      const resume = pauseProcess(run.scenario.environment, "kube-apiserver");
      try {
        await sleep(60_000);
      } finally {
        resume();
      }
      await update.succeed();
    },
    restarts: 6,
    takesTwoDown: "the node could not report for a minute, and its pods look not ready",
  });
}
