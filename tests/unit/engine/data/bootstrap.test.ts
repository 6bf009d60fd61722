import { Cluster, Refusal } from "../../../../engine/cluster";
import { bootstrapDrift, closeBootstrap, forgetCluster, guardBootstrap } from "../../../../engine/data";
import { beginBootstrap, keepClosed } from "../../../../engine/data/bootstrap";
import { PEER_SCHEME } from "../../../../engine/data/volumes";
import { Failure } from "../../../../engine/ports";
import { runRollout } from "../../../../engine/update";
import { closedBootstrap, finalStage, openBootstrap } from "../../../../manifests";
import { OWNER, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { Stack } from "../../../simulation/world/data";
import { frozen } from "../../../simulation/world/frozen";
import { override } from "../../../simulation/world/override";

const spec = plainSpec(3, { rollout: { stepTimeout: "30s" } });
const closed = closedBootstrap(spec);
const open = openBootstrap(spec, "plain");
/** What `etcdctl member add` prints. */
const forOne = {
  ETCD_INITIAL_CLUSTER: "db-0=http://a:2380,db-1=http://b:2380",
  ETCD_INITIAL_CLUSTER_STATE: "existing",
};

const NAME = "db-bootstrap";

function put({ world }: Scenario, data: Record<string, string>): void {
  world.configMaps.set(NAME, frozen({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: NAME }, data }));
}

const live = ({ world }: Scenario) => world.configMaps.get(NAME)?.data;

async function settled(): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  scenario.verify();
  return scenario;
}

const guard = (scenario: Scenario) => scenario.faults.run((ports) => guardBootstrap(new Cluster(ports, spec), "plain"));

test("the bootstrap ConfigMap is open for the first members, and closed when every member was seen", async () => {
  const scenario = new Scenario(spec);
  await scenario.faults.run((ports) => runRollout(ports, { spec, owner: OWNER }));
  expect(live(scenario)).toEqual(open);
  await scenario.until(spec);
  expect(live(scenario)).toEqual(closed);
});

test("it stays open until the members have started, and follows the template to another scheme", async () => {
  const scenario = new Scenario(spec);
  await guard(scenario);
  expect(live(scenario)).toEqual(open);
  await scenario.faults.run((ports) => guardBootstrap(new Cluster(ports, spec), "tls"));
  expect(live(scenario)).toEqual(openBootstrap(spec, "tls"));
});

test("it is closed for a cluster that is recreated on its volumes", async () => {
  const scenario = new Scenario(spec);
  scenario.world.surroundings.set("PersistentVolumeClaim/data-db-1", {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data-db-1", annotations: { [PEER_SCHEME]: "http" } },
  });
  await scenario.faults.run((ports) => beginBootstrap(new Cluster(ports, spec)));
  expect(live(scenario)).toEqual(closed);
});

test("settings for a new member stay until that member has started, and are closed before the next restart", async () => {
  const scenario = await settled();
  const { world } = scenario;
  world.loseVolume(world.pods[1]!);
  world.raft.readmit(world.member(world.pods[1]!)!, "http");
  put(scenario, forOne);
  await guard(scenario);
  expect(live(scenario)).toEqual(forOne);
  put(scenario, { ETCD_INITIAL_CLUSTER: world.raft.initialCluster(), ETCD_INITIAL_CLUSTER_STATE: "existing" });
  world.timeline.advance(20_000);
  await guard(scenario);
  expect(live(scenario)).toEqual(closed);
});

test.each([
  ["is missing: no member can start", undefined],
  ["lets a member without data start or join", open],
  ["lets a member without data start or join", forOne],
])("a preview of a running cluster reports that the ConfigMap %s", async (words, data) => {
  const scenario = await settled();
  if (data) put(scenario, data);
  else scenario.world.configMaps.delete(NAME);
  const drift = await scenario.faults.run((ports) => bootstrapDrift(new Cluster(ports, spec)));
  expect(drift).toEqual([expect.stringContaining(`ConfigMap data/${NAME} ${words}`)]);
  await scenario.faults.run((ports) => closeBootstrap(new Cluster(ports, spec)));
  expect(await scenario.faults.run((ports) => bootstrapDrift(new Cluster(ports, spec)))).toEqual([]);
});

test("members that wait for a deleted ConfigMap start when an update verifies the cluster", async () => {
  const scenario = await settled();
  scenario.world.configMaps.delete(NAME);
  scenario.world.deletePod(scenario.world.pods[0]!);
  scenario.world.timeline.advance(20_000);
  expect(scenario.world.pods[0]).toMatchObject({
    ready: false,
    trouble: expect.stringContaining("CreateContainerConfig"),
  });
  await scenario.until(spec);
  expect(live(scenario)).toEqual(closed);
  scenario.verify();
});

test("a deleted ConfigMap is not opened because running members do not answer", async () => {
  const scenario = await settled();
  scenario.world.configMaps.delete(NAME);
  const silent = () => Promise.reject(new Failure("no-answer", "no answer"));
  await scenario.faults.run((ports) => {
    const etcd = override(ports.etcd, { memberList: silent, identity: silent });
    // Volumes get their marks only when an update has verified the members.
    const kube = override(ports.kube, { get: async () => undefined });
    return guardBootstrap(new Cluster({ ...ports, etcd, kube }, spec), "plain");
  });
  expect(live(scenario)).toEqual(closed);
});

test("a cluster that has lost its workload and all volumes begins empty only when it is given up", async () => {
  const stack = await Stack.running();
  stack.harm("lost", 0, 1, 2);
  stack.deleteWorkload();
  await expect(stack.preview({})).rejects.toThrow(`empty cluster: \`kubectl -n data delete configmap ${NAME}\``);
  stack.world.configMaps.delete(NAME);
  expect((await stack.preview({})).planned).toEqual([]);
});

test("a repair closes it even if no member answers, but keeps settings for a new member", async () => {
  const scenario = await settled();
  put(scenario, open);
  await scenario.faults.run((ports) => keepClosed(new Cluster(ports, spec)));
  expect(live(scenario)).toEqual(closed);
  put(scenario, forOne);
  await scenario.faults.run((ports) => keepClosed(new Cluster(ports, spec)));
  expect(live(scenario)).toEqual(forOne);
});

test("it is deleted with the cluster, but not while the workload exists", async () => {
  const scenario = await settled();
  await scenario.faults.run((ports) => forgetCluster(new Cluster(ports, spec)));
  expect(live(scenario)).toEqual(closed);
  scenario.world.pods = [];
  scenario.world.workload = undefined;
  await scenario.faults.run((ports) => forgetCluster(new Cluster(ports, spec)));
  expect(live(scenario)).toBeUndefined();
});

describe("a member that lost its volume", () => {
  const tls = tlsSpec(3, { rollout: { stepTimeout: "30s" } });

  test.each([
    ["in a cluster that was never changed", spec],
    ["after TLS was added", tls],
  ])("%s exits and says why, and can be replaced by a new member", async (_, last) => {
    const scenario = await settled();
    await scenario.until(last);
    const { world } = scenario;
    world.loseVolume(world.pods[2]!);
    world.timeline.advance(20_000);
    expect(world.pods[2]?.trouble).toContain("cannot fetch cluster info from peer urls");
    const refused = await scenario.once({ ...last, image: `${last.image}-1` }).catch((error: unknown) => error);
    expect(refused).toBeInstanceOf(Refusal);
    expect((refused as Refusal).message).toMatch(/db-2: is not ready \(.*its data is gone/s);
    world.people.replaceLost();
    world.timeline.advance(20_000);
    await scenario.until(last);
    scenario.verify();
    expect(world.raft.members[2]).toMatchObject({ begun: true, lost: false });
  });

  test("after the preview stops the update, which restarts no member", async () => {
    const scenario = await settled();
    const { world } = scenario;
    world.loseVolume(world.pods[2]!);
    world.timeline.advance(20_000);
    const uids = world.pods.map(({ uid }) => uid);
    const request = { spec: { ...spec, image: `${spec.image}-1` }, owner: OWNER };
    await expect(scenario.faults.run((ports) => runRollout(ports, request, spec))).rejects.toThrow(
      /waited 30 s for the cluster to be healthy: db-2: is not ready \(.*its data is gone/s,
    );
    expect(world.pods.map(({ uid }) => uid)).toEqual(uids);
  });

  test("starts a new cluster if the ConfigMap is open, and the simulated world reports it", async () => {
    const scenario = await settled();
    put(scenario, openBootstrap(spec, finalStage(spec).peer));
    scenario.world.loseVolume(scenario.world.pods[2]!);
    scenario.world.timeline.advance(20_000);
    expect(() => scenario.verify()).toThrow("db-2 begins anew with an empty volume");
  });
});
