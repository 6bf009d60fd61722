import { setTimeout as sleep } from "node:timers/promises";
import {
  CLUSTER,
  describeCreation,
  describeFault,
  describeOnCluster,
  OVER_TLS,
  onScenario,
  type Scenario,
} from "../harness";
import { inRollingRestart, whileRestarting } from "../harness/program/moments";
import { secondMachine } from "../harness/program/second-machine";

const GROUP = "Other people change the cluster";

describeOnCluster("faults: other people restart the members", () => {
  const { step, current } = onScenario({ name: "people", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    scenario.addTls(),
  );

  const restart = (token: string) => (each: Scenario) => each.stack.set({ "etcd:rollout.restart": token });

  describeCreation("created with TLS", step, current, "https");

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "`kubectl rollout restart` while the first member restarts",
    edit: restart("kubectl"),
    happens: async (run) => {
      const update = run.start();
      await update.said(whileRestarting(1));
      const restartedAt = { "kubectl.kubernetes.io/restartedAt": new Date().toISOString() };
      const patch = { spec: { template: { metadata: { annotations: restartedAt } } } };
      await run.scenario.kube.edit("apps/v1", "StatefulSet", CLUSTER, run.scenario.namespace, patch);
      // The update fails if a member restarts with a template that somebody else has changed.
      if ((await update.end()) !== 0) expect(update.printed).toMatch(/somebody else has changed (it|the workload)/);
    },
    // Members that restarted before the template was changed restart once more.
    restarts: [3, 5],
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "a second machine runs the same update at the same time",
    edit: restart("machines"),
    happens: async (run) => {
      const second = await secondMachine(run.scenario);
      const first = run.start();
      await first.said(inRollingRestart(1, "template"));
      const late = run.start(second);
      await Promise.all([first.succeed(), late.succeed()]);
      expect(first.steps.filter((line) => line.includes(": restart "))).toHaveLength(3);
      expect(late.steps).toEqual([]);
    },
    restarts: 3,
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "the PodDisruptionBudget forbids evictions for ten seconds",
    edit: restart("budget"),
    happens: async (run) => {
      const { kube, namespace } = run.scenario;
      const allow = (maxUnavailable: number) =>
        kube.edit("policy/v1", "PodDisruptionBudget", CLUSTER, namespace, { spec: { maxUnavailable } });
      const update = run.start();
      await update.said(inRollingRestart(1, "restart"));
      await allow(0);
      await sleep(10_000);
      expect(update.code).toBeUndefined();
      await allow(1);
      await update.succeed();
    },
    restarts: 3,
  });
});
