import "./world/quick";
import * as fc from "fast-check";
import { plainSpec, Scenario, tlsSpec } from "./world";
import { searchParameters } from "./world/search";

const AGENT = { pod: { sidecars: [{ name: "agent", image: "example.org/agent:1" }] } };
const hasAgent = ({ template }) => template.spec.containers.length > 1;

/** The new sidecar crashes once `count` members run with it: in one pod after the other, `apartMs` apart. */
async function crashLate({
  replicas,
  count,
  specOf = tlsSpec,
  nextOf = specOf,
  flaps = false,
  apartMs = 0,
  dnsCacheMs = 0,
  durations = [],
  budget = true,
}) {
  const scenario = new Scenario(specOf(replicas), { durations, budget });
  await scenario.until(specOf(replicas));
  const { world } = scenario;
  world.network.dnsCacheMs = dnsCacheMs;
  let [since, mostDown] = [undefined, 0];
  scenario.faults.onCall = () => {
    const pods = world.pods.filter((pod) => hasAgent(pod) && pod.phase === "running");
    if (pods.length >= count) since ??= world.now();
    for (const [index, pod] of pods.toSorted((a, b) => b.createdAt - a.createdAt).entries())
      pod.hasBrokenSidecar ||= world.now() >= since + index * apartMs;
    // Between two crashes a pod is ready, here for as long as the rollback takes.
    if (flaps && !hasAgent(world.workload.observed)) for (const pod of pods) pod.hasBrokenSidecar = false;
    mostDown = Math.max(mostDown, world.raft.voters.filter(({ process }) => !process).length);
  };
  await expect(scenario.once(nextOf(replicas, AGENT))).rejects.toThrow("all members serve");
  if (apartMs === 0) expect(world.pods.filter(hasAgent)).toEqual([]);
  world.timeline.advance(replicas * apartMs);
  await scenario.once(specOf(replicas));
  scenario.checkReached(specOf(replicas));
  scenario.verify();
  expect(mostDown).toBe(1);
}

test.each([
  [3, 2],
  [3, 3],
  [5, 4],
])("of %i members, the %i whose sidecars crash late go back one at a time", (replicas, count) =>
  crashLate({ replicas, count }),
);

test("members go back although their sidecars run for the moment", () =>
  crashLate({ replicas: 3, count: 2, flaps: true }));

test.each([
  ["added", plainSpec, tlsSpec],
  ["removed", tlsSpec, plainSpec],
])("members go back while TLS is %s, and their peers still find them", async (_, specOf, nextOf) => {
  for (const [replicas, count] of [
    [3, 2],
    [3, 3],
    [5, 4],
  ])
    await crashLate({ replicas, count, specOf, nextOf });
});

test("whenever sidecars begin to crash, one member is down at most, and no leader is evicted", async () => {
  const story = fc.record({
    replicas: fc.constantFrom(3, 5, 3, 2, 1),
    count: fc.integer({ min: 1, max: 5 }),
    specOf: fc.constantFrom(plainSpec, tlsSpec),
    apartMs: fc.constantFrom(0, 10_000, 25_000, 50_000),
    dnsCacheMs: fc.constantFrom(0, 30_000),
    durations: fc.array(fc.nat(100), { maxLength: 5 }),
    budget: fc.boolean(),
  });
  const property = fc.property(story, (drawn) => crashLate({ ...drawn, count: Math.min(drawn.count, drawn.replicas) }));
  await fc.assert(property, searchParameters(60));
}, 3_600_000);

test("a leader whose old sidecar fails during a rolling restart hands over, and restarts", async () => {
  const scenario = await Scenario.settled(plainSpec(3, AGENT));
  const { world, invariants } = scenario;
  const pod = world.pods[world.raft.leader.ordinal];
  scenario.faults.onCall = () => {
    pod.hasBrokenSidecar = pod.revision !== world.workload.observed.revision;
  };
  await scenario.once(plainSpec());
  expect([invariants.evictions[0], invariants.broken]).toEqual([pod.name, []]);
});

test("sidecars that crash while the handover waits for DNS end the update before its timeout", async () => {
  const scenario = await Scenario.settled(plainSpec());
  const { world } = scenario;
  world.network.dnsCacheMs = 30_000;
  scenario.faults.onCall = () => {
    const pods = world.pods.filter((pod) => hasAgent(pod) && world.now() - pod.createdAt > 12_000);
    if (pods.length === 2) for (const pod of pods) pod.hasBrokenSidecar = true;
  };
  await expect(scenario.once(plainSpec(3, AGENT))).rejects.toThrow(/^db-1, db-2 cannot start.*all members serve/s);
});

test.each([AGENT, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } }])(
  "a claim that somebody has deleted is named, and holds %j up until its member is replaced",
  async (change) => {
    const scenario = await Scenario.settled(tlsSpec());
    scenario.world.volumes.deleteClaim("data-db-1");
    expect((await scenario.once(tlsSpec())).preview.warnings.join(" ").match(/db-1 is being deleted/g)).toHaveLength(1);
    await expect(scenario.once(tlsSpec(3, change))).rejects.toThrow("db-1 is being deleted");
    expect(scenario.invariants.evictions).toEqual([]);
    const corrected = tlsSpec(3, { ...change, rollout: { replace: "db-1" } });
    await scenario.once(corrected);
    scenario.checkReached(corrected);
    scenario.verify();
  },
);
