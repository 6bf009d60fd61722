import {
  describeCreation,
  describeFault,
  describeOnCluster,
  eventually,
  OVER_TLS,
  onScenario,
  type Scenario,
} from "../harness";
import { addLearner } from "../harness/faults/learner";
import { editMemberArgs } from "../harness/faults/member-args";
import { leaderOf, moveLeader } from "../harness/load/etcdctl";
import { inRollingRestart, whileRestarting } from "../harness/program/moments";
import { predictedLeader } from "../harness/program/plan-lines";

const GROUP = "Other people change the cluster";

describeOnCluster("faults: other people change the cluster", () => {
  const { step, current } = onScenario({ name: "people-full", replicas: 3, issuerKind: "Issuer" });

  const restart = (token: string) => (each: Scenario) => each.stack.set({ "etcd:rollout.restart": token });

  describeCreation("created without TLS", step, current, "http");

  describeFault(GROUP, step, current, {
    during: "a restart of all members",
    fault: "etcd has a learner that the stack does not manage",
    from: "http",
    to: "http",
    edit: restart("learner"),
    happens: async (run) => {
      const remove = await addLearner(run.scenario);
      const update = run.start();
      await update.succeed();
      expect(update.steps.filter((line) => line.includes("learner"))).toEqual([]);
      await remove();
    },
    restarts: 3,
  });

  describeFault(GROUP, step, current, {
    during: "adding TLS",
    fault: "somebody moves leadership between preview and the first restart, and again in the second pass",
    from: "http",
    to: "https",
    edit: (each) => each.addTls(),
    happens: async (run) => {
      const predicted = predictedLeader((await run.scenario.stack.preview()).stdout);
      expect(predicted).toBeDefined();
      const others = run.scenario.members.map(({ name }) => name).filter((name) => name !== predicted);
      await moveLeader(run.scenario, "http", others[0] ?? "");
      const update = run.start();
      await update.said(inRollingRestart(2, "template"));
      // The bridge still serves plaintext.
      await eventually("leadership to be moved", 30_000, async () => {
        const leader = await leaderOf(run.scenario, "http");
        const target = run.scenario.members.find(({ name }) => name !== leader)?.name ?? "";
        await moveLeader(run.scenario, "http", target);
        return true;
      });
      await update.succeed();
      const restarted = update.steps.flatMap((line) => /^rolling restart 1: restart (\S+):/.exec(line)?.[1] ?? []);
      expect(restarted.at(-1)).toBe(others[0]);
    },
    restarts: 6,
  });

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
    fault: "a second PodDisruptionBudget for the same pods forbids evictions until the update has failed",
    edit: async ({ stack }) => stack.set({ "etcd:rollout.restart": "budgets", "etcd:rollout.stepTimeout": "20s" }),
    happens: async (run) => {
      const { kube, namespace, stack } = run.scenario;
      await kube.apply({
        apiVersion: "policy/v1",
        kind: "PodDisruptionBudget",
        metadata: { name: "stricter", namespace },
        spec: { maxUnavailable: 0, selector: { matchLabels: { "app.kubernetes.io/component": "member" } } },
      });
      const printed = await run.start().fail();
      expect(printed).toMatch(/the eviction of etcd-\d/);
      expect(printed).toContain("PodDisruptionBudget");
      await kube.delete("policy/v1", "PodDisruptionBudget", "stricter", namespace);
      await stack.set({ "etcd:rollout.stepTimeout": "2m" });
    },
    restarts: 3,
  });
});
