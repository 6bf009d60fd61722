import { CLUSTER, describeFault, describeOnCluster, eventually, OVER_TLS, onScenario, type Scenario } from "../harness";
import type { ObjectSpec } from "../harness/cluster/kube";
import { create } from "./create";

const GROUP = "A workload that is deleted or recreated";
const APPS = "apps/v1";

describeOnCluster("faults: a workload that is deleted or recreated", () => {
  const { step, current } = onScenario({ name: "recreated", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    scenario.addTls(),
  );

  step("is created with TLS", () => create(current()));

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "an update without changes",
    fault: "somebody deletes the StatefulSet but not its pods, and then recreates it without the stack's annotations",
    happens: async (run) => {
      const { kube, namespace, stack } = run.scenario;
      const live = await kube.get(APPS, "StatefulSet", CLUSTER, namespace);
      await orphan(run.scenario);
      expect((await stack.preview()).stdout).toContain("was deleted by somebody, but its volumes are there");
      const metadata = { name: CLUSTER, namespace };
      await kube.apply({ apiVersion: APPS, kind: "StatefulSet", metadata, spec: live?.spec } as ObjectSpec);
      expect(await stack.previewRefused()).toContain("--cascade=orphan");
      await orphan(run.scenario);
      await stack.refresh();
      await run.start().succeed();
    },
    restarts: 0,
  });
});

/** Deletes the StatefulSet, but not its pods. */
async function orphan({ kube, namespace }: Scenario): Promise<void> {
  await kube.delete(APPS, "StatefulSet", CLUSTER, namespace, "Orphan");
  await eventually(
    "the StatefulSet to be deleted",
    30_000,
    async () => (await kube.get(APPS, "StatefulSet", CLUSTER, namespace)) === undefined,
  );
}
