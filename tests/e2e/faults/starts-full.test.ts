import { DEFAULT_VERSION } from "../../../config/input";
import { CLUSTER, describeFault, describeOnCluster, eventually, type FaultRun, OVER_TLS, onScenario } from "../harness";
import { disarm, raiseNoSpace } from "../harness/faults/alarm";
import { cordon } from "../harness/faults/cordon";
import { inRollingRestart } from "../harness/program/moments";
import { create } from "./create";

const GROUP = "Members that cannot start or serve";

describeOnCluster("faults: members that cannot start or serve", () => {
  const { step, current } = onScenario({ name: "starts", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.addTls();
  });

  step("is created with TLS", () => create(current()));

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "changing the image",
    fault: "the image does not exist, and the update rolls it back; the config is reverted",
    edit: ({ stack }) => stack.set({ "etcd:rollout.stepTimeout": "20s" }),
    happens: async (run) => {
      const { stack } = run.scenario;
      const before = stack.saveConfig();
      await stack.set({ "etcd:image": `localhost/no-such:v${DEFAULT_VERSION}` });
      const printed = await run.start().fail();
      expect(printed).toMatch(/etcd-\d cannot start: the image localhost\/no-such\S+ cannot be pulled/);
      expect(printed).toContain("the previous pod template again, and all members serve");
      stack.restoreConfig(before);
      expect((await stack.preview()).stdout).toContain("Plan: no member restarts");
    },
    restarts: 2,
    failedStarts: 1,
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "an edited nodeSelector, a second PodDisruptionBudget and cordoned nodes each block one update",
    edit: ({ stack }) => stack.set({ "etcd:rollout.restart": "blocked", "etcd:rollout.stepTimeout": "2m" }),
    happens: async (run) => {
      const { stack } = run.scenario;
      await failWithNodeSelector(run);
      await stack.set({ "etcd:rollout.stepTimeout": "20s" });
      await failWithSecondBudget(run);
      await failWithCordon(run);
      await stack.set({ "etcd:rollout.stepTimeout": "2m" });
    },
    restarts: 3,
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "the NOSPACE alarm is raised before the update, and again during it",
    edit: ({ stack }) => stack.set({ "etcd:rollout.restart": "alarm", "etcd:rollout.stepTimeout": "20s" }),
    happens: async (run) => {
      const { stack } = run.scenario;
      await raiseNoSpace(run.scenario);
      const refused = await stack.previewRefused();
      expect(refused).toContain("the NOSPACE alarm is raised");
      expect(refused).toContain("Set etcd:maintenance.defragment to a new value");
      await disarm(run.scenario);
      const update = run.start();
      await update.said(inRollingRestart(1, "restart"));
      await raiseNoSpace(run.scenario);
      const printed = await update.fail();
      expect(printed).toContain("the NOSPACE alarm is raised");
      await disarm(run.scenario);
      await stack.set({ "etcd:rollout.stepTimeout": "2m" });
    },
    restarts: 3,
    stopsWrites: "etcd refuses writes while the alarm is raised",
  });
});

/** Somebody edits the workload so that no pod can be scheduled. */
async function failWithNodeSelector(run: FaultRun): Promise<void> {
  const { kube, namespace } = run.scenario;
  const select = (value: string | null) =>
    kube.edit("apps/v1", "StatefulSet", CLUSTER, namespace, {
      spec: { template: { spec: { nodeSelector: { nowhere: value } } } },
    });
  await select("yes");
  expect(await run.start().fail()).toMatch(/ETCD_POD_UNSCHEDULABLE.*nodeSelector/);
  await select(null);
}

/** A second budget for the same pods forbids evictions. */
async function failWithSecondBudget(run: FaultRun): Promise<void> {
  const { kube, namespace } = run.scenario;
  await kube.apply({
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "stricter", namespace },
    spec: { maxUnavailable: 0, selector: { matchLabels: { "app.kubernetes.io/component": "member" } } },
  });
  expect(await run.start().fail()).toMatch(/ETCD_RESTART_BLOCKED.*delete pdb stricter/);
  await kube.delete("policy/v1", "PodDisruptionBudget", "stricter", namespace);
}

/** All nodes are cordoned while the first member starts. */
async function failWithCordon(run: FaultRun): Promise<void> {
  const { kube, namespace } = run.scenario;
  const before = (await kube.list("v1", "Pod", namespace)).map(({ metadata }) => metadata.uid);
  const update = run.start();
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
}
