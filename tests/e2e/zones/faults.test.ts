import { setTimeout as sleep } from "node:timers/promises";
import { describeFault, describeOnCluster, eventually, OVER_TLS, onScenario, type Scenario } from "../harness";
import { makeIssuer } from "../harness/certificates/issuers";
import { isUp } from "../harness/evidence/timeline";
import { cutOff, kubectl, loseNode, memberOn, placesOf, withoutZones } from "../harness/faults/nodes";
import { endedWithoutData, loseVolume } from "../harness/faults/replace-member";
import { restarting } from "../harness/faults/restarting";
import { etcdctl, leaderOf, moveLeader } from "../harness/load/etcdctl";
import { backUpOnRequest, newSnapshot } from "../harness/operations/snapshots";
import { eachMember } from "../harness/operations/users";
import { atStep, inRollingRestart, whileRestarting } from "../harness/program/moments";

const GROUP = "Three nodes in three zones";
const NODES = ["node-1", "node-2", "node-3"];

describeOnCluster("faults: three nodes in three zones", describeZones, withoutZones);

function describeZones() {
  const { step, current } = onScenario({ name: "zones", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await makeIssuer(scenario.kube, scenario.namespace, "other-ca");
    await backUpOnRequest(scenario);
    // As in the production stack.
    const spread = {
      topologyKey: "topology.kubernetes.io/zone",
      maxSkew: 1,
      whenUnsatisfiable: "DoNotSchedule",
      nodeTaintsPolicy: "Honor",
    };
    await scenario.stack.set({
      "etcd:pod.topologySpreadConstraints": JSON.stringify([spread]),
      "etcd:rollout.stepTimeout": "5m",
      "etcd:service.stablePeers": "true",
    });
  });
  const expectSpread = (when: string) =>
    step(`has a member in each zone ${when}`, async () => {
      expect(Object.values(await placesOf(current())).sort()).toEqual(NODES);
    });

  step("is created without TLS", async () => {
    await current().stack.up({ skipPreview: true });
  });
  expectSpread("at first");

  step(
    "a cordoned node keeps TLS from being added, and no member stops; after the uncordon one update finishes",
    async () => {
      const scenario = current();
      const { stack, kube, namespace } = scenario;
      const before = await kube.identities(namespace);
      const node = (await placesOf(scenario))["etcd-1"];
      await kubectl(scenario, "cordon", node);
      try {
        await scenario.addTls();
        const refusal = new RegExp(`ETCD_POD_UNSCHEDULABLE.*etcd-1 would stay Pending.*kubectl uncordon ${node}`);
        expect(await stack.previewRefused()).toMatch(refusal);
        expect(await stack.upRefused()).toMatch(refusal);
        expect(await kube.identities(namespace)).toEqual(before);
      } finally {
        await kubectl(scenario, "uncordon", node);
      }
      await stack.up({ skipPreview: true });
      await stack.preview({ expectNoChanges: true });
      expect(await etcdctl(scenario, "https", "put", "order", "paid")).toBe("OK\n");
    },
    600_000,
  );

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "changing the issuer",
    fault: "a node is drained after the first restart, and is back 20 s later",
    edit: async (scenario) => {
      // The leader restarts last, and its node, which has the control plane, is never the one to be drained.
      await lead(scenario, await memberOn(scenario, "node-1"));
      await scenario.stack.set({ "etcd:tls.issuerRef.name": "other-ca" });
    },
    happens: async (run) => {
      const { scenario } = run;
      const places = await placesOf(scenario);
      const update = run.start();
      // kubectl evicts by name, so if it competed with the update for one pod, its retry would evict that pod's successor.
      // They compete for the disruption budget instead.
      const node = places[restarting(await update.said(whileRestarting(1)))];
      await update.said(inRollingRestart(1, "restart"));
      await kubectl(scenario, "drain", node, "--timeout=200s");
      await sleep(20_000);
      await kubectl(scenario, "uncordon", node);
      await update.succeed();
    },
    // If the budget keeps the drain waiting until the second rolling restart, it stands for one of its restarts.
    restarts: [6, 7],
  });

  const restartAll = (token: string) => async (scenario: Scenario) => {
    await lead(scenario, await memberOn(scenario, "node-3"));
    await scenario.stack.set({ "etcd:rollout.restart": token });
  };

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a restart of all members",
    fault: "the leader's node is cut off for 70 s between two restarts",
    losesLeases: "a member that is cut off answers no renewal",
    edit: restartAll("1"),
    happens: async (run) => {
      const { scenario } = run;
      const update = run.start();
      await scenario.memberDown(restarting(await update.said(whileRestarting(1))));
      const connect = await update.suspended(() => scenario.membersUp().then(() => cutOff("node-3")));
      try {
        const before = await scenario.kube.identities(scenario.namespace);
        await sleep(70_000);
        expect(await scenario.kube.identities(scenario.namespace)).toEqual(before);
      } finally {
        await connect();
      }
      await update.succeed();
    },
    restarts: 3,
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "the restart of a follower",
    fault: "the leader's node is cut off until the two others accept writes",
    edit: restartAll("2"),
    happens: async (run) => {
      const { scenario } = run;
      const update = run.start();
      const follower = restarting(await update.said(whileRestarting(1, 2)));
      await scenario.memberDown(follower);
      const connect = await cutOff("node-3");
      const through = eachMember(scenario).find(({ members }) => members[0].name === follower);
      await eventually(
        "a write through the new pod",
        60_000,
        async () =>
          (await scenario.pods()).some((pod) => pod.name === follower && isUp(pod)) &&
          etcdctl(through, "https", "put", "quorum", "back"),
      ).finally(connect);
      await update.succeed();
    },
    restarts: 3,
    stopsWrites: "two of three members are away until the follower is back",
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "the restore of a snapshot",
    fault: "the snapshots are in another zone than the first member",
    edit: async (scenario) => {
      const node = (await placesOf(scenario))["etcd-0"] === "node-2" ? "zone-3" : "zone-2";
      await scenario.stack.set({ "etcd:jobs.nodeSelector": JSON.stringify({ "topology.kubernetes.io/zone": node }) });
      await scenario.stack.up({ skipPreview: true });
      await etcdctl(scenario, "https", "put", "order", "paid");
      await scenario.stack.set({ "etcd:backup.restore.snapshot": await newSnapshot(scenario) });
      await etcdctl(scenario, "https", "put", "order", "deleted by mistake");
    },
    happens: async (run) => {
      await run.start().succeed();
      expect(await etcdctl(run.scenario, "https", "get", "order", "--print-value-only")).toBe("paid\n");
    },
    restarts: 3,
    stopsWrites: "all members are stopped",
    losesWrites: "the data of the snapshot replaces them",
  });
  expectSpread("after the restore");

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "an update with `rollout.recover`",
    fault: "the volumes in two zones are lost, among them that of the first member",
    edit: async (scenario) => {
      await lead(scenario, "etcd-2");
      await scenario.stack.unset("etcd:backup.restore");
      await scenario.stack.set({ "etcd:rollout.recover": "etcd-2" });
    },
    happens: async ({ scenario }) => {
      for (const member of ["etcd-0", "etcd-1"]) await loseVolume(scenario, member);
      await endedWithoutData(scenario, ["etcd-0", "etcd-1"]);
    },
    // The two fail without data. Then all three are made again.
    restarts: 5,
    failedStarts: 2,
    stopsWrites: "the cluster has no quorum",
  });
  expectSpread("after the recovery");

  // Last, because it deletes a node.
  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "the replacement of a member",
    fault: "its node is lost for good, and is deleted while the update waits",
    losesLeases: "a lost member answers no renewal",
    happens: async (run) => {
      const { scenario } = run;
      await scenario.stack.set({ "etcd:rollout.replace": await memberOn(scenario, "node-3") });
      await loseNode("node-3");
      await eventually("the node to be not Ready", 120_000, async () =>
        (await kubectl(scenario, "get", "node", "node-3")).includes("NotReady"),
      );
      const update = run.start();
      await update.said(atStep({ during: "replace", kind: "remove" }));
      await kubectl(scenario, "delete", "node", "node-3");
      await update.succeed();
    },
    restarts: [1, 2],
    failedStarts: [0, 1],
  });
}

async function lead(scenario: Scenario, member: string) {
  if ((await leaderOf(scenario, "https")) !== member) await moveLeader(scenario, "https", member);
}
