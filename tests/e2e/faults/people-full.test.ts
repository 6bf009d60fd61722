import { describeFault, describeOnCluster, eventually, OVER_TLS, onScenario, type Scenario } from "../harness";
import { editMemberArgs } from "../harness/faults/member-args";
import { inRollingRestart, whileRestarting } from "../harness/program/moments";
import { secondMachine } from "../harness/program/second-machine";
import { create } from "./create";

const GROUP = "Other people change the cluster";

describeOnCluster("faults: other people change the cluster", () => {
  const { step, current } = onScenario({ name: "people-full", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    scenario.addTls(),
  );

  const restart = (token: string) => (each: Scenario) => each.stack.set({ "etcd:rollout.restart": token });

  step("is created with TLS", () => create(current()));

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "`kubectl edit` removes etcd's TLS arguments while the second member restarts",
    edit: restart("edited"),
    happens: async (run) => {
      const update = run.start();
      await update.said(whileRestarting(1, 2));
      await editMemberArgs(run.scenario, (args) =>
        args.filter((arg) => !/^--(trusted-ca-file|client-cert-auth)=/.test(arg)),
      );
      // The update fails if a member restarts with a template that somebody else has changed.
      if ((await update.end()) !== 0) expect(update.printed).toMatch(/somebody else has changed (it|the workload)/);
      // Otherwise the next update could replace the pod of that template before it is ready.
      await eventually("all members to be ready", 120_000, async () => {
        const pods = await run.scenario.pods();
        return pods.filter(({ ready }) => ready).length === 3;
      });
    },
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
      expect(first.steps.filter(({ kind }) => kind === "restart")).toHaveLength(3);
      expect(late.steps).toEqual([]);
    },
    restarts: 3,
  });
});
