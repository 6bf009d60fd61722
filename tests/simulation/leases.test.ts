import "./world/quick";
import { plainSpec, Scenario, tlsSpec } from "./world";

const restarted = (replicas, more = {}) => tlsSpec(replicas, { rollout: { restart: "a" }, ...more });

async function behindCache(spec) {
  const scenario = new Scenario(spec, { durations: [60] });
  await scenario.until(spec);
  const { network, raft } = scenario.world;
  network.dnsCacheMs = 30_000;
  raft.moveLeader(raft.members[0]);
  return scenario;
}

describe.each([3, 5])("%i members behind a DNS cache of 30 s keep every lease", (replicas) => {
  test.each([
    ["adding TLS", plainSpec(replicas), tlsSpec(replicas)],
    ["removing TLS", tlsSpec(replicas), plainSpec(replicas)],
    ["a new CA", tlsSpec(replicas), tlsSpec(replicas, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } })],
    ["a restart", tlsSpec(replicas), restarted(replicas)],
    ["an upgrade", tlsSpec(replicas, { version: "3.6.17" }), tlsSpec(replicas)],
  ])("through %s, and hand over to the member that restarted first", async (_, from, to) => {
    const scenario = await behindCache(from);
    const { planned, recorded } = await scenario.once(to);
    scenario.verify();
    const { moves, evictions } = scenario.invariants;
    expect(moves.map((move) => move.to)).toEqual(evictions.filter((_, index) => index % replicas === 0));
    expect(recorded).toEqual(planned);
  });
});

test.each([
  ["scaling in", 5, restarted(3)],
  ["a defragmentation", 3, restarted(3, { maintenance: { defragment: "a" } })],
  ["the replacement of the leader", 3, tlsSpec(3, { rollout: { restart: "a", replace: "db-2" } })],
  ["another StorageClass", 3, restarted(3, { storage: { class: "fast" } })],
  ["another StorageClass and more members", 3, restarted(5, { storage: { class: "fast" } })],
])("%s right after a restart keeps every lease", async (_, replicas, spec) => {
  const scenario = await behindCache(tlsSpec(replicas));
  scenario.world.surroundings.set("StorageClass/fast", { kind: "StorageClass", metadata: { name: "fast" } });
  await scenario.once(restarted(replicas));
  const { planned, recorded } = await scenario.once(spec);
  scenario.verify();
  expect(scenario.invariants.moves).toHaveLength(2);
  expect([...new Set(recorded)]).toEqual(planned);
});

test("a gauge that calls the heir inactive for good does not prevent the handover", async () => {
  const scenario = await behindCache(tlsSpec());
  scenario.world.peerMetrics.stuck.add("db-0");
  await scenario.once(restarted(3));
  expect(scenario.invariants).toMatchObject({ broken: [], moves: [{ from: "db-0", to: "db-2" }] });
});

test("a cache that is longer than usual is awaited as well", async () => {
  const scenario = await behindCache(tlsSpec());
  scenario.world.network.dnsCacheMs = 90_000;
  await scenario.once(restarted(3));
  expect(scenario.invariants).toMatchObject({ broken: [], moves: [{ from: "db-0", to: "db-2" }] });
});

describe("if db-1 is connected to a member, but its next dial fails", () => {
  /** As when that dial asks another DNS server. */
  async function failingDials(to, ms) {
    const scenario = await behindCache(tlsSpec());
    const { world } = scenario;
    const [forwards, until] = [world.raft.forwards.bind(world.raft), world.now() + ms];
    world.raft.forwards = (member) =>
      forwards(member) && !(member.name === "db-1" && world.raft.leader.name === to && world.now() < until);
    return scenario;
  }
  const expiries = ({ invariants }) => invariants.broken.filter((line) => !line.includes("is made the leader"));

  test("the leadership goes back before a lease expires, and moves again later", async () => {
    const scenario = await failingDials("db-2", 60_000);
    await scenario.once(restarted(3));
    expect(scenario.invariants.moves.map(({ to }) => to)).toEqual(["db-2", "db-0", "db-2"]);
    expect(expiries(scenario)).toEqual([]);
  });

  test("the update gives up after the second attempt, and the next one finishes", async () => {
    const scenario = await failingDials("db-2", 300_000);
    await expect(scenario.once(restarted(3))).rejects.toThrow(
      "db-0 has become the leader again: db-1 cannot dial db-2",
    );
    expect(scenario.invariants.moves).toHaveLength(4);
    scenario.world.timeline.advance(300_000);
    await scenario.until(restarted(3));
    expect(expiries(scenario)).toEqual([]);
  });

  test("no member sends its clients there while that member leads", async () => {
    const scenario = await failingDials("db-0", 400_000);
    await expect(scenario.once(restarted(3))).rejects.toThrow("db-1 cannot dial db-0, so leases could not be renewed");
    expect(scenario.invariants.evictions).toEqual([]);
    scenario.world.timeline.advance(400_000);
    await scenario.until(restarted(3));
    scenario.verify();
  });
});
