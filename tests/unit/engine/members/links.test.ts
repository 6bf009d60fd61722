import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { EngineKilled } from "../../../simulation/world/faults";

const HOUR_MS = 3_600_000;

/** Five members, of which db-0 leads, and db-1 and db-2 do not reach each other. */
async function withCutLink() {
  const scenario = await Scenario.settled(plainSpec(5));
  const { raft, network } = scenario.world;
  raft.moveLeader(raft.members[0]);
  network.cut(1, 2, HOUR_MS);
  return scenario;
}

describe("while two followers are not connected", () => {
  test.each([
    ["a rolling restart", plainSpec(5, { rollout: { restart: "a" } })],
    ["scaling in", plainSpec(3)],
    ["the replacement of a follower", plainSpec(5, { rollout: { replace: "db-4" } })],
    ["the replacement of the leader", plainSpec(5, { rollout: { replace: "db-0" } })],
    ["a defragmentation", plainSpec(5, { maintenance: { defragment: "a" } })],
  ])(
    "%s touches no member, names the two, and goes on when they are",
    async (_, spec) => {
      const scenario = await withCutLink();
      const { world, invariants } = scenario;
      const ids = world.raft.members.map(({ id }) => id);
      await expect(scenario.once(spec)).rejects.toThrow("there is no connection between db-1 and db-2");
      expect([...invariants.evictions, ...invariants.moves, ...invariants.defragmentations]).toEqual([]);
      expect(world.raft.members.map(({ id }) => id)).toEqual(ids);
      world.timeline.advance(HOUR_MS);
      await scenario.until(spec);
      scenario.verify();
    },
    60_000,
  );

  test("a member that is down is replaced", async () => {
    const scenario = await withCutLink();
    const { world } = scenario;
    world.loseNode(world.pods[4]);
    world.timeline.advance(20_000);
    await scenario.once(plainSpec(5, { rollout: { replace: "db-4" } }));
    expect(world.raft.voters.filter((voter) => world.available(voter))).toHaveLength(5);
    scenario.verify();
  });
});

test("two members do not pause writes for the TTL of DNS", async () => {
  const scenario = await Scenario.settled(plainSpec(2));
  scenario.world.network.dnsCacheMs = 30_000;
  await scenario.once(plainSpec(2, { rollout: { restart: "a" } }));
  expect(scenario.invariants).toMatchObject({ broken: [], evictions: { length: 2 } });
});

test.each([
  ["adding", 5, plainSpec(), tlsSpec()],
  ["adding", 30, plainSpec(), tlsSpec()],
  ["removing", 30, tlsSpec(), plainSpec()],
])(
  "%s TLS under a DNS cache of %i s lets clients reach all members with both schemes",
  async (_, ttl, from, to) => {
    const scenario = await Scenario.settled(from);
    const { world, invariants } = scenario;
    world.network.dnsCacheMs = ttl * 1000;
    const { onStep } = world;
    const reachableAt = [];
    world.onStep = () => {
      onStep();
      const isUp = world.pods.filter(({ ready, terminating }) => ready && !terminating).length === 3;
      if (invariants.evictions.length === 3 && isUp && !world.network.isStale) reachableAt.push(world.now());
    };
    await scenario.once(to);
    expect(reachableAt.at(-1) - reachableAt[0]).toBeGreaterThanOrEqual(2000);
    expect(invariants).toMatchObject({ broken: [], evictions: { length: 6 } });
  },
  60_000,
);

test.each([
  ["adding", "has stopped", plainSpec(), tlsSpec()],
  ["adding", "is ready", plainSpec(), tlsSpec()],
  ["removing", "is ready", tlsSpec(), plainSpec()],
])(
  "%s TLS also waits for them if it resumes when the last member of its first rolling restart %s",
  async (_, moment, from, to) => {
    const scenario = await Scenario.settled(from);
    const { world, invariants, faults } = scenario;
    world.network.dnsCacheMs = 55_000;
    const isUp = () => world.pods.filter(({ ready, terminating }) => ready && !terminating).length === 3;
    let last = new Set();
    faults.onCall = () => {
      if (invariants.evictions.length < 3) last = new Set(world.pods);
      const isReplaced = world.pods.filter((pod) => !last.has(pod)).length > 0;
      if (!isReplaced || invariants.evictions.length < 3 || (moment === "is ready" && !isUp())) return;
      faults.onCall = undefined;
      faults.restart([{ kind: "kill-before", change: 0, call: 0 }]);
    };
    await expect(scenario.once(to)).rejects.toThrow(EngineKilled);
    const { onStep } = world;
    const reachableAt = [];
    world.onStep = () => {
      onStep();
      if (invariants.evictions.length === 3 && isUp() && !world.network.isStale) reachableAt.push(world.now());
    };
    await scenario.once(to);
    expect(reachableAt.at(-1) - reachableAt[0]).toBeGreaterThanOrEqual(2000);
    expect(invariants).toMatchObject({ broken: [], evictions: { length: 6 } });
  },
  60_000,
);
