import { describeOnCluster, eventually, onScenario, type Scenario } from "../harness";
import { withoutShell } from "../harness/cluster/run-pod";
import { memberPod } from "../harness/evidence/pod-watch";
import { endedWithoutData, loseVolume } from "../harness/faults/replace-member";
import { etcdctl, leaderOf } from "../harness/load/etcdctl";
import { overwrite } from "../harness/load/overwrite";
import { backUpOnRequest, newSnapshot, restore } from "../harness/operations/snapshots";
import { underLoad } from "../harness/operations/under-load";
import { create } from "./create";

const STEP_MS = 10 * 60_000;

/** A new learner exits with this if its peers reject it because DNS lacks its address. Its next start joins. */
const NOT_JOINED = "cannot fetch cluster info from peer urls";

/** A recovery and a restore start the first member on the data, and add the others as learners. */
const ADDED_AGAIN = ["etcd-1", "etcd-2"];

/** The exits of etcd that an earlier step has counted, by the UID of the pod. */
const knownExits = new Map<string, number>();

describeOnCluster("operations on members whose liveness probe needs a leader", describeOperations, withoutShell);

function describeOperations(): void {
  const { step, current } = onScenario(
    { name: "leader-probe", replicas: 3, issuerKind: "Issuer" },
    async (scenario) => {
      await scenario.addTls();
      await backUpOnRequest(scenario);
      await scenario.stack.set({ "etcd:pod.liveness": "leader" });
    },
  );
  let snapshot = "";

  step("is created with TLS", () => create(current()));

  step(
    "a defragmentation under writes restarts nobody",
    async () => {
      const scenario = current();
      await etcdctl(scenario, "https", "put", "order", "saved");
      snapshot = await newSnapshot(scenario);
      await etcdctl(scenario, "https", "put", "order", "newer");
      await overwrite(scenario, 12);
      await scenario.stack.set({ "etcd:maintenance.defragment": "1", "etcd:maintenance.keepRevisions": "0" });
      const up = () => scenario.stack.up({ skipPreview: true });
      const { lost, stdout } = await underLoad(scenario, "defragment", { from: "https", to: "https" }, up);
      expect(stdout).toMatch(/defragment etcd-\d: database/);
      expect(lost).toEqual([]);
      await expectServing(scenario, "newer");
    },
    STEP_MS,
  );

  step(
    "the cluster is recovered from a survivor that the probe has restarted",
    async () => {
      const scenario = current();
      await scenario.stack.set({ "etcd:rollout.recover": await loseQuorum(scenario) });
      await scenario.stack.up({ skipPreview: true });
      await expectServing(scenario, "newer", ADDED_AGAIN);
    },
    STEP_MS,
  );

  step(
    "such a survivor gives no snapshot, so a restore needs `discard`",
    async () => {
      const scenario = current();
      await scenario.stack.unset("etcd:rollout.recover");
      await loseQuorum(scenario);
      await scenario.stack.set({ "etcd:backup.restore.snapshot": snapshot });
      const said = await scenario.stack.preview().then(({ stdout }) => stdout, String);
      expect(said).toContain("restore.discard");
      await scenario.stack.set({ "etcd:backup.restore.discard": "true" });
      await restore(scenario, snapshot);
      await expectServing(scenario, "saved", ADDED_AGAIN);
    },
    STEP_MS,
  );

  step(
    "a member is replaced",
    async () => {
      const scenario = current();
      await scenario.stack.set({ "etcd:rollout.replace": "etcd-1" });
      expect((await scenario.stack.up({ skipPreview: true })).stdout).toContain("promote etcd-1");
      await expectServing(scenario, "saved", ["etcd-1"]);
    },
    STEP_MS,
  );
}

/** Returns the only member that still has its data, once the probe has restarted it. */
async function loseQuorum(scenario: Scenario): Promise<string> {
  const survivor = await leaderOf(scenario, "https");
  const lost = scenario.members.map(({ name }) => name).filter((name) => name !== survivor);
  for (const member of lost) await loseVolume(scenario, member);
  await endedWithoutData(scenario, lost);
  await eventually(`the probe to restart ${survivor}`, 60_000, async () =>
    (await scenario.pods()).some(({ name, containerRestarts }) => name === survivor && containerRestarts === 1),
  );
  return survivor;
}

/**
 * Expects the data, and that no container has exited since the last call, except once for each of these `learners`.
 * Kubernetes shows only the last exit, so a second one could hide a kill by the probe.
 */
async function expectServing(scenario: Scenario, order: string, learners: string[] = []): Promise<void> {
  await scenario.membersUp();
  expect(await etcdctl(scenario, "https", "get", "order", "--print-value-only")).toBe(`${order}\n`);
  const members = (await scenario.kube.list("v1", "Pod", scenario.namespace)).filter(memberPod);
  expect(members).toHaveLength(3);
  const unexpected = members.flatMap(({ metadata: { name, uid }, status }) => {
    const { restartCount, lastState } = status.containerStatuses.find((each) => each.name === "etcd");
    const exits = restartCount - (knownExits.get(uid) ?? 0);
    knownExits.set(uid, restartCount);
    const last = lastState.terminated;
    const allowed = learners.includes(name) && last?.message?.includes(NOT_JOINED) ? 1 : 0;
    return exits > allowed ? { name, exits, last } : [];
  });
  expect(unexpected).toEqual([]);
}
