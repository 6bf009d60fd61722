import "./world/quick";
import { trustBundleName } from "../../config";
import { Refusal } from "../../engine/cluster";
import { Cluster } from "../../engine/cluster/cluster";
import { Journal } from "../../engine/cluster/journal";
import { observe } from "../../engine/cluster/observe";
import { DialLog } from "../../engine/members";
import type { Ports } from "../../engine/ports";
import { RestartObserver } from "../../engine/restarts/observer";
import * as plans from "../../engine/restarts/plan";
import { RollingRestarter } from "../../engine/restarts/rolling-restart";
import { withStopChecks } from "../../engine/update/checks/run";
import {
  BRIDGE,
  PLAIN,
  renderCertificates,
  renderTrustBundle,
  renderWorkload,
  TLS,
  trustRevision,
} from "../../manifests";
import { OWNER, plainSpec, Scenario, tlsSpec } from "./world";

import { authority } from "./world/leaves";
import { override } from "./world/override";

/** Each promise is broken on purpose once: a check that cannot fail shows nothing. */

const plain = plainSpec(3, { rollout: { stepTimeout: "60s" } });
const tls = tlsSpec(3, { rollout: { stepTimeout: "60s" } });

async function settled(spec = plain): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  // Long enough for a few writes.
  scenario.world.timeline.advance(5_000);
  expect(scenario.invariants.broken).toEqual([]);
  return scenario;
}

const evict = (scenario: Scenario, ordinal: number) =>
  scenario.faults.run((ports) => ports.kube.evict("data", `db-${ordinal}`, scenario.world.pods[ordinal]!.uid));

const applyStage = (scenario: Scenario, stage: typeof PLAIN, spec = tls, revision = "x") =>
  scenario.faults.run((ports) =>
    ports.kube.apply(renderWorkload(spec, { stage, trustRevision: revision }, { owner: OWNER })),
  );

/** One pass from plain to TLS, by the engine's own walker. */
async function singlePass(scenario: Scenario, register: boolean): Promise<unknown> {
  const ca = scenario.world.certManager.issuers.get("Issuer/ca-a")!.authority.certificate;
  return scenario.faults.run(async (ports) => {
    await scenario.prepareTls(ports, tls, ca);
    const naive: Ports = withStopChecks(register ? ports : { ...ports, etcd: registeringNothing(ports.etcd) });
    const observation = await observe(new Cluster(naive, tls));
    const template = { stage: TLS, trustRevision: trustRevision(ca) };
    const pass = { rolling: { number: 1, of: 1, to: TLS }, intermediate: false, steps: [] };
    const manifest = renderWorkload(tls, template, { owner: OWNER });
    const { cluster } = observation;
    const helpers = [new RestartObserver(cluster, observation), new DialLog(cluster)];
    await new RollingRestarter(cluster, pass, manifest, new Journal(naive, tls), { watch() {} }, ...helpers).run();
  });
}

/** Says that it has registered what it was asked to, and has not. */
function registeringNothing(port: Ports["etcd"]): Ports["etcd"] {
  const asked = new Map<string, string[]>();
  return override(port, {
    updatePeerUrls: async (_, id, peerUrls) => {
      asked.set(id, peerUrls);
    },
    memberList: async (...args) => {
      const members = await port.memberList(...args);
      return members.map((member) => ({ ...member, peerUrls: asked.get(member.id) ?? member.peerUrls }));
    },
  });
}

test("a leader whose name is stale lets the leases of its followers expire", async () => {
  const { world, invariants } = await settled();
  world.network.dnsCacheMs = 30_000;
  world.deletePod(world.pods[2]);
  world.timeline.advance(5000);
  world.raft.moveLeader(world.raft.members[2]);
  invariants.moved("db-0", "db-2");
  world.timeline.advance(5000);
  expect(invariants.broken).toContainEqual(expect.stringContaining("a lease expires that is renewed through db-1"));
});

describe("a planner without the bridge", () => {
  test("that registers no URLs is stopped by the gate, with a member cut off", async () => {
    const scenario = await settled();
    await expect(singlePass(scenario, false)).rejects.toThrow("waited 60 s for");
    expect(scenario.invariants.broken.join()).toContain("db-1 cannot reach db-2");
  });

  test("that looks at readiness alone is green until the last member, and then has no quorum for good", async () => {
    const scenario = await settled();
    const { world } = scenario;
    const ca = world.certManager.issuers.get("Issuer/ca-a")!.authority.certificate;
    await scenario.faults.run((ports) => scenario.prepareTls(ports, tls, ca));
    await applyStage(scenario, TLS, tls, trustRevision(ca));
    for (const ordinal of [2, 1, 0]) {
      expect(world.pods.map(({ ready }) => ready)).toEqual([true, true, true]);
      await evict(scenario, ordinal);
      world.timeline.advance(30_000);
    }
    world.timeline.advance(60_000);
    expect(world.raft.hasQuorum()).toBe(false);
    expect(scenario.invariants.broken.join()).toContain("a majority of the members runs, but nothing can be written");
  });

  test("that registers URLs leaves members that cannot reach each other", async () => {
    const scenario = await settled();
    await expect(singlePass(scenario, true)).rejects.toThrow("db-0 cannot dial db-2");
    expect(scenario.invariants.broken).toContainEqual(expect.stringContaining("db-0 cannot reach db-2"));
    expect(scenario.invariants.broken).toContainEqual(expect.stringContaining("on stages that cannot talk"));
  });

  test("is what the planner does for one member only", () => {
    const pods = (n: number) =>
      Array.from({ length: n }, (_, ordinal) => ({
        name: `db-${ordinal}`,
        ordinal,
        stage: PLAIN,
        ready: true,
        voter: true,
      }));
    const plan = (n: number) =>
      plans.planRollout({
        replicas: n,
        target: TLS,
        members: pods(n),
        templateStage: PLAIN,
        hashOf: String,
        peerUrl: () => "",
      });
    expect(plan(1).rollingRestarts.map(({ rolling }) => rolling.to.peer)).toEqual(["tls"]);
    expect(plan(3).rollingRestarts.map(({ rolling }) => rolling.to.peer)).toEqual(["bridge", "tls"]);
  });
});

describe("each promise, broken once", () => {
  test("two members at once", async () => {
    const scenario = new Scenario(plain, { budget: false });
    await scenario.until(plain);
    await evict(scenario, 1);
    await evict(scenario, 2);
    expect(scenario.invariants.broken.join()).toContain("db-2 is restarted while db-1, restarted before, is not back");
    expect(scenario.invariants.broken.join()).toContain("db-2 is healthy and is restarted while db-1 is unavailable");
  });

  test("a member that is on the newest revision", async () => {
    const scenario = await settled();
    await evict(scenario, 1);
    expect(scenario.invariants.broken.join()).toContain("db-1 is restarted although it is on the newest revision");
  });

  test("a defragmentation while another member is away, and one of the leader", async () => {
    const scenario = await settled();
    const { raft, pods } = scenario.world;
    const leader = raft.leader!;
    const away = pods.find(({ name }) => name !== leader.name)!;
    scenario.world.crashContainer(away);
    await scenario.faults.run(async (ports) => {
      const address = { namespace: "data", pod: leader.name, host: leader.name, scheme: "http" as const };
      const call = ports.etcd.defragment(address, 60_000);
      await ports.clock.sleep(60_000);
      await call;
    });
    const broken = scenario.invariants.broken.join();
    expect(broken).toContain(`${leader.name} is defragmented while ${away.name} is unavailable`);
    expect(broken).toContain(`${leader.name} is defragmented while it leads`);
  });

  test("a Secret that is mounted", async () => {
    const scenario = await settled(tls);
    await scenario.faults.run((ports) => ports.kube.delete("v1", "Secret", "data", "db-peer-cert"));
    expect(scenario.invariants.broken.join()).toContain("Secret db-peer-cert is deleted while db-0, db-1, db-2");
  });

  test("a template that is two stages away", async () => {
    const scenario = await settled();
    await applyStage(scenario, TLS);
    expect(scenario.invariants.broken.join()).toContain("the template is on a stage that cannot talk to db-0");
  });

  test("a URL that nobody listens on", async () => {
    const scenario = await settled();
    for (const member of scenario.world.raft.members) member.peerUrls = ["https://elsewhere:2380"];
    scenario.world.raft.changed();
    scenario.world.timeline.advance(60_000);
    expect(scenario.invariants.broken.join()).toContain("db-0 cannot reach db-1");
    expect(scenario.invariants.broken.join()).toContain("a majority of the members runs, but nothing can be written");
  });

  test("volumes that are lost", async () => {
    const scenario = await settled();
    for (const member of scenario.world.raft.members.slice(1)) member.stored = 0;
    scenario.invariants.check();
    expect(scenario.invariants.broken.join()).toContain("an acknowledged write is lost");
  });

  test("a leader that was elected without an acknowledged write", async () => {
    const scenario = await settled();
    const { raft } = scenario.world;
    const follower = raft.voters.find((voter) => voter !== raft.leader)!;
    follower.stored = raft.committed - 1;
    raft.moveLeader(follower);
    scenario.invariants.check();
    expect(scenario.invariants.broken.join()).toContain(`${follower.name} leads without an acknowledged write`);
  });

  test("a ConfigMap that is mounted", async () => {
    const scenario = await settled(tls);
    await scenario.faults.run((ports) => ports.kube.delete("v1", "ConfigMap", "data", trustBundleName(tls)));
    expect(scenario.invariants.broken.join()).toContain(
      `ConfigMap ${trustBundleName(tls)} is deleted while db-0, db-1, db-2`,
    );
  });

  test("a leaf of a CA that members don't trust yet", async () => {
    const scenario = await settled(tls);
    const other = tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });
    for (const certificate of renderCertificates(other))
      await scenario.faults.run((ports) => ports.kube.apply(certificate));
    scenario.world.timeline.advance(10_000);
    expect(scenario.invariants.broken.join()).toContain("Secret db-peer-cert holds a leaf that db-0 does not trust");
  });

  test("stages that are two steps apart", async () => {
    const scenario = await settled();
    const { world } = scenario;
    world.raft.members[0]!.process!.stage = TLS;
    world.raft.changed();
    scenario.invariants.check();
    expect(scenario.invariants.broken.join()).toContain("db-0 and db-1 are on stages that cannot talk");
  });

  test("pods of several revisions, and one that says nothing of its stage", async () => {
    const scenario = await settled();
    const [pod] = scenario.world.pods;
    Object.assign(pod!, { revision: "another", template: { metadata: { annotations: {} }, spec: {} } });
    scenario.checkReached(plain);
    expect(scenario.invariants.broken.join()).toContain("after success pods are on several revisions");
    expect(scenario.invariants.broken.join()).toContain("after success a pod has no stage");
  });

  test("certificates that are left behind", async () => {
    const scenario = await settled(tls);
    scenario.checkReached(plain);
    expect(scenario.invariants.broken.join()).toContain(
      "after success Certificates or Secrets are left: db-server-cert",
    );
  });

  test("a probe that is left behind", async () => {
    const scenario = await settled(tls);
    const secret = scenario.world.certManager.secrets.get("db-peer-cert")!;
    scenario.world.certManager.secrets.set("db-probe-1", secret);
    scenario.checkReached(tls);
    expect(scenario.invariants.broken.join()).toContain("after success Certificates or Secrets are left: db-probe-1");
  });

  test("a template that another than the engine applied last", async () => {
    const scenario = await settled();
    scenario.world.applyWorkload(renderWorkload({ ...plain, image: "another" }, { stage: PLAIN }, { owner: OWNER }));
    scenario.checkReached(plain);
    expect(scenario.invariants.broken.join()).toContain(
      "after success the workload was not applied as it was rendered",
    );
  });

  test.each<[string, (scenario: Scenario) => unknown]>([
    ["a template", ({ world }) => world.applyWorkload(renderWorkload(tls, { stage: BRIDGE, trustRevision: "x" }))],
    ["a peer URL", ({ world }) => Object.assign(world.raft.members[0]!, { peerUrls: ["http://elsewhere:2380"] })],
    ["a trust bundle", ({ world }) => world.configMaps.set("x", renderTrustBundle(plain, authority("x").certificate))],
    ["a restart", ({ invariants }) => invariants.evicting("db-1")],
  ])("a refusal after %s was changed", async (_, change) => {
    const scenario = await settled();
    scenario.faults.run = async () => {
      change(scenario);
      throw new Refusal([]);
    };
    await expect(scenario.once(plain)).rejects.toThrow(Refusal);
    expect(scenario.invariants.broken.join()).toContain("a refusal changed something");
  });

  test("a plan that is not empty after success", async () => {
    const scenario = await settled();
    scenario.world.raft.members[1]!.peerUrls = ["http://db-1.db-pods.data.svc.cluster.local:2380", "https://x:2380"];
    await scenario.checkQuiet(plain);
    expect(scenario.invariants.broken.join()).toContain(
      "after success there is still a plan: pass 1/1: register the peer URL of db-1: http",
    );
  });

  test("a volume that is deleted with the data of a member", async () => {
    const scenario = await settled();
    await scenario.faults.run((ports) =>
      ports.kube.delete(
        "v1",
        "PersistentVolumeClaim",
        "data",
        "data-db-1",
        scenario.world.volumes.object("data-db-1").metadata.uid,
      ),
    );
    expect(scenario.invariants.broken.join()).toContain("data-db-1 is deleted with the data of a member");
  });

  test("an end that is not what was asked for", async () => {
    const scenario = await settled();
    scenario.checkReached(tls);
    const broken = scenario.invariants.broken.join();
    expect(broken).toContain("after success the workload is not what was rendered");
    expect(broken).toContain("after success db-0 is registered under http://");
    expect(broken).toContain("after success db-0 runs another stage");
    expect(() => scenario.verify()).toThrow("after success");
  });

  test("an update that never ends well", async () => {
    const scenario = await settled();
    scenario.world.served.delete("cert-manager.io/v1 Certificate");
    await scenario.until(tls);
    expect(scenario.invariants.broken.join()).toContain("the asked state was not reached: Refusal");
  });
});

test("the eviction of a leader that could hand over is noticed", async () => {
  const scenario = await settled();
  await evict(scenario, scenario.world.raft.leader.ordinal);
  expect(scenario.invariants.broken.join()).toContain("is stopped while it leads");
});

test("a workload that drops a voter is noticed", async () => {
  const scenario = await settled();
  await applyStage(scenario, PLAIN, { ...plain, replicas: 2 });
  expect(scenario.invariants.broken.join()).toContain("drops the pod of the voter db-2");
});

test("the deletion of somebody else's claim is noticed", async () => {
  const { world, faults, invariants } = await settled();
  world.volumes.leave(4, "chart");
  const { name, uid } = world.volumes.object("data-db-4").metadata;
  await faults.run(({ kube }) => kube.delete("v1", "PersistentVolumeClaim", "data", name, uid));
  expect(invariants.broken.join()).toContain("data-db-4 is deleted, which the cluster has not made");
});
