import { DEFAULT_VERSION } from "../../../config/input";
import {
  CLUSTER,
  describeCreation,
  describeFault,
  describeOnCluster,
  eventually,
  OVER_TLS,
  onScenario,
} from "../harness";
import { disarm, raiseNoSpace } from "../harness/faults/alarm";
import { cordon } from "../harness/faults/cordon";
import { inRollingRestart } from "../harness/program/moments";

const GROUP = "Members that cannot start or serve";

describeOnCluster("faults: members that cannot start or serve", () => {
  const { step, current } = onScenario({ name: "starts", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.addTls();
  });

  describeCreation("created with TLS", step, current, "https");

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "changing the image",
    fault: "the image does not exist, and the update takes it back; the config is reverted",
    edit: ({ stack }) => stack.set({ "etcd:rollout.stepTimeout": "20s" }),
    happens: async (run) => {
      const { stack } = run.scenario;
      const before = stack.saveConfig();
      await stack.set({ "etcd:image": `localhost/no-such:v${DEFAULT_VERSION}` });
      const printed = await run.start().fail();
      expect(printed).toMatch(/etcd-\d cannot start: the image localhost\/no-such\S+ cannot be pulled/);
      expect(printed).toContain("the former pod template again, and all members serve");
      stack.restoreConfig(before);
      expect((await stack.preview()).stdout).toContain("Plan: no member restarts");
    },
    restarts: 2,
    failedStarts: 1,
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "all nodes are cordoned while the first member starts, until the update has failed",
    edit: ({ stack }) => stack.set({ "etcd:rollout.restart": "no-node", "etcd:rollout.stepTimeout": "20s" }),
    happens: async (run) => {
      const update = run.start();
      const { kube, namespace } = run.scenario;
      const before = (await kube.list("v1", "Pod", namespace)).map(({ metadata }) => metadata.uid);
      await eventually("the first new pod to have a node", 120_000, async () =>
        (await kube.list("v1", "Pod", namespace)).some(
          ({ metadata, spec }) => metadata.name.match(/^etcd-\d$/) && !before.includes(metadata.uid) && spec.nodeName,
        ),
      );
      const uncordon = await cordon(run.scenario);
      try {
        expect(await update.fail()).toMatch(/ETCD_RESTART_BLOCKED.*is cordoned/);
      } finally {
        await uncordon();
      }
      await run.scenario.stack.set({ "etcd:rollout.stepTimeout": "2m" });
    },
    restarts: 3,
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "somebody edits the workload so that no pod can be scheduled",
    edit: ({ stack }) => stack.set({ "etcd:rollout.restart": "nowhere" }),
    happens: async (run) => {
      const { kube, namespace, stack } = run.scenario;
      const select = (value: string | null) =>
        kube.edit("apps/v1", "StatefulSet", CLUSTER, namespace, {
          spec: { template: { spec: { nodeSelector: { nowhere: value } } } },
        });
      await select("yes");
      const printed = await run.start().fail();
      expect(printed).toMatch(/ETCD_POD_UNSCHEDULABLE.*nodeSelector/);
      await select(null);
      await stack.set({ "etcd:rollout.stepTimeout": "2m" });
    },
    restarts: 3,
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "the alarm NOSPACE is raised before the update, and again during it",
    edit: ({ stack }) => stack.set({ "etcd:rollout.restart": "alarm", "etcd:rollout.stepTimeout": "20s" }),
    happens: async (run) => {
      const { stack } = run.scenario;
      await raiseNoSpace(run.scenario);
      const refused = await stack.previewRefused();
      expect(refused).toContain("alarm NOSPACE is raised");
      expect(refused).toContain("Set etcd:maintenance.defragment to a new value");
      await disarm(run.scenario);
      const update = run.start();
      await update.said(inRollingRestart(1, "restart"));
      await raiseNoSpace(run.scenario);
      const printed = await update.fail();
      expect(printed).toContain("alarm NOSPACE is raised");
      await disarm(run.scenario);
      await stack.set({ "etcd:rollout.stepTimeout": "2m" });
    },
    restarts: 3,
    stopsWrites: "etcd refuses writes while the alarm is raised",
  });
});
