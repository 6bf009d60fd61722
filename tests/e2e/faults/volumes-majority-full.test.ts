import { setTimeout as sleep } from "node:timers/promises";
import {
  describeCreation,
  describeFault,
  describeOnCluster,
  killed,
  OVER_TLS,
  onScenario,
  type Scenario,
} from "../harness";
import { endedWithoutData, loseVolume } from "../harness/faults/replace-member";
import { leaderOf, moveLeader } from "../harness/load/etcdctl";
import { atStep } from "../harness/program/moments";

/** Longer than an election, and than a pod takes to become Ready. */
const WATCHED_MS = 30_000;

describeOnCluster("faults: most members lose their volumes", () => {
  const { step, current } = onScenario({ name: "majority", replicas: 3, issuerKind: "Issuer" });

  describeCreation("created without TLS", step, current, "http");

  step(
    "TLS is added, so that member IDs no longer match the peer URLs",
    async () => {
      await current().addTls();
      await current().stack.up();
    },
    600_000,
  );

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
});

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
