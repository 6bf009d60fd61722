import "../../../simulation/world/quick";
import { Cluster, readEarly, sharingReads, unshared } from "../../../../engine/cluster";
import { tryStop } from "../../../../engine/members";
import { Failure } from "../../../../engine/ports";
import { withStopChecks } from "../../../../engine/update/checks/run";
import { plainSpec, Scenario } from "../../../simulation/world";

/** `read` returns the number of the request that answered it. */
function setUp() {
  const server = { requests: 0, now: 0, failure: undefined };
  const kube = {
    async get() {
      if (server.failure) throw server.failure;
      return ++server.requests;
    },
    list: async () => ["b", "a"],
    nextPodChange: async () => true,
    apply: async () => {},
  };
  const etcd = { status: async () => {}, moveLeader: async () => {} };
  const ports = sharingReads({ kube, etcd, clock: { monotonic: () => server.now, sleep: async () => {} } });
  return { server, ports, read: (name = "a") => ports.kube.get("v1", "Secret", "db", name) };
}

test("the same read is sent once, also if it was sent early", async () => {
  const { ports, read } = setUp();
  readEarly(ports, () => [read()]);
  await ports.etcd.status();
  await ports.kube.apply({}, { dryRun: true });
  expect([await read(), await read("b"), await read()]).toEqual([1, 2, 1]);
});

test.each([
  ["a write", ({ ports }) => ports.kube.apply({})],
  ["a change in etcd", ({ ports }) => ports.etcd.moveLeader()],
  ["a watch", ({ ports }) => ports.kube.nextPodChange()],
  ["a pause", ({ ports }) => ports.clock.sleep(1)],
  ["an unshared read of anything", ({ ports, read }) => unshared(ports, () => read("b"))],
  ["more than two seconds", ({ server }) => Object.assign(server, { now: 2001 })],
])("%s discards the answers", async (_, event) => {
  const world = setUp();
  await world.read();
  await event(world);
  expect(await world.read()).toBeGreaterThan(1);
});

test("a read that overlaps a write is not shared", async () => {
  const { ports, read } = setUp();
  const [, during] = await Promise.all([ports.kube.apply({}), read()]);
  expect(await read()).toBe(during + 1);
});

test("unshared work sends every read, and nothing early", async () => {
  const { ports, read } = setUp();
  await read();
  const work = async () => {
    readEarly(ports, () => [read()]);
    return [await read(), await read()];
  };
  expect(await unshared(ports, work)).toEqual([2, 3]);
});

test("a failure is not shared, and a caller may sort its list", async () => {
  const { server, ports, read } = setUp();
  server.failure = new Failure("unreached", "gone");
  await expect(read()).rejects.toThrow("gone");
  server.failure = undefined;
  expect(await read()).toBe(1);
  (await ports.kube.list()).sort();
  expect(await ports.kube.list()).toEqual(["b", "a"]);
});

test("no member stops on the strength of a shared answer", async () => {
  const spec = plainSpec();
  const { world, faults, invariants } = await Scenario.settled(spec);
  world.raft.moveLeader(world.raft.members[0]);
  const problem = await faults.run(async (ports) => {
    const cluster = new Cluster(sharingReads(withStopChecks(ports)), spec);
    const [workload, pods] = await Promise.all([cluster.workload(), cluster.pods()]);
    // Its process goes on answering for now, so only the pod shows that it is about to stop.
    Object.assign(world.pods[1], { phase: "terminating", isStopping: true });
    return tryStop(cluster, { reason: "rolling-restart", pod: pods[2], workload });
  });
  expect([problem, invariants.evictions]).toEqual([expect.stringContaining("db-1"), []]);
});
