import { describeCreation, describeFault, describeOnCluster, onScenario } from "../harness";
import { drain } from "../harness/faults/drain";
import { deleteRestarting, restarting } from "../harness/faults/restarting";
import { whileRestarting } from "../harness/program/moments";

const GROUP = "Pods evicted or deleted during a rolling restart";

describeOnCluster("faults: pods evicted or deleted during a rolling restart", () => {
  const { step, current } = onScenario({ name: "pods", replicas: 3, issuerKind: "Issuer" });

  /** Evicts another member as soon as the restarting one is down. Returns how often the eviction was refused. */
  async function drainAnother(message: string): Promise<number> {
    const member = restarting(message);
    await current().memberDown(member);
    return drain(current(), current().members.find(({ name }) => name !== member)?.name ?? "");
  }

  describeCreation("created without TLS", step, current, "http");

  describeFault(GROUP, step, current, {
    during: "adding TLS",
    fault: "the new pod of a restarting member is deleted, in both passes",
    from: "http",
    to: "https",
    edit: (each) => each.addTls(),
    happens: async (run) => {
      const update = run.start();
      await deleteRestarting(current(), await update.said(whileRestarting(1)));
      await deleteRestarting(current(), await update.said(whileRestarting(2, 2)));
      await update.succeed();
    },
    restarts: 8,
    failedStarts: [0, 2],
  });

  describeFault(GROUP, step, current, {
    during: "removing TLS",
    fault: "a drain evicts another member while one restarts, in both passes",
    from: "https",
    to: "http",
    edit: (each) => each.removeTls(),
    happens: async (run) => {
      const update = run.start();
      // The PodDisruptionBudget refuses evictions until the restarting member is back.
      expect(await drainAnother(await update.said(whileRestarting(1)))).toBeGreaterThan(0);
      expect(await drainAnother(await update.said(whileRestarting(2)))).toBeGreaterThan(0);
      await update.succeed();
    },
    // A drained member may already come back with the new template, and then needs no further restart.
    restarts: [6, 8],
  });
});
