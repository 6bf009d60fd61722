import { setTimeout as sleep } from "node:timers/promises";
import { describeFault, describeOnCluster, killed, OVER_TLS, onScenario, type Scenario } from "../harness";
import { pauseProcess, withoutControlPlane } from "../harness/cluster/control-plane";
import { endedWithoutData, loseVolume } from "../harness/faults/replace-member";
import { restarting } from "../harness/faults/restarting";
import { leaderOf, moveLeader } from "../harness/load/etcdctl";
import { atStep, whileRestarting } from "../harness/program/moments";
import { create } from "./create";

/** Longer than an election, and than a pod takes to become Ready. */
const WATCHED_MS = 30_000;

describeOnCluster(
  "faults: the API server stops responding, and most volumes are lost",
  describeFaults,
  withoutControlPlane,
);

function describeFaults(): void {
  const { step, current } = onScenario({ name: "api-server", replicas: 3, issuerKind: "Issuer" });

  step("is created without TLS", () => create(current()));

  describeFault("The API server stops responding", step, current, {
    during: "adding TLS",
    fault: "the API server does not respond for a minute while a member restarts in the second rolling restart",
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

  // This needs a cluster that got TLS after its creation, so that the member IDs do not match the peer URLs.
  describeFault("Members that lose their volumes", step, current, {
    ...OVER_TLS,
    during: "an update with `rollout.recover`",
    fault: "two of three members have lost their volumes; the provider is killed while the data is written",
    happens: async (run) => {
      const { scenario } = run;
      // Its data has to leave its own volume and come back.
      if ((await leaderOf(scenario, "https")) !== "etcd-0") await moveLeader(scenario, "https", "etcd-0");
      const { survivor, lost } = await loseMajority(scenario);
      await scenario.stack.set({ "etcd:rollout.recover": lost[0]! });
      expect(await scenario.stack.previewRefused()).toContain(`${lost[0]} has lost its data`);
      await scenario.stack.set({ "etcd:rollout.recover": survivor });
      await killed("provider", atStep({ during: "recover", kind: "stop" }))(run);
    },
    // The two fail without data. Then all three are made again.
    restarts: 5,
    failedStarts: 2,
    stopsWrites: "the cluster has no quorum",
  });
}

/** All members but the leader, which has every acknowledged write, lose their volumes. */
async function loseMajority(scenario: Scenario): Promise<{ survivor: string; lost: string[] }> {
  const survivor = await leaderOf(scenario, "https");
  const lost = ["etcd-0", "etcd-1", "etcd-2"].filter((name) => name !== survivor);
  for (const member of lost) await loseVolume(scenario, member);
  await expectNoneServes(scenario, lost);
  return { survivor, lost };
}

/** Expects that members without data never become ready: they must not form a new, empty cluster. */
async function expectNoneServes(scenario: Scenario, lost: string[]): Promise<void> {
  await endedWithoutData(scenario, lost);
  const until = Date.now() + WATCHED_MS;
  while (Date.now() < until) {
    const ready = (await scenario.pods()).filter(({ name, ready: is }) => is && lost.includes(name));
    expect(ready).toEqual([]);
    await sleep(500);
  }
}
