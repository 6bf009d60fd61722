import "../../../simulation/world/hosts/commands";
import "../../../simulation/world/quick";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { Stack, specOf } from "../../../simulation/world/data/stack";
import { HostsScenario } from "../../../simulation/world/hosts/scenario";
import { upWithoutPreview } from "../../../simulation/world/program";
import { RoundTrips } from "../../../simulation/world/round-trips";

async function roundTrips({ faults, state, world }, to) {
  // Every call takes time. A fixed start keeps those of the creation from moving the polls of this update.
  world.timeline.advance(60_050 - (world.now() % 60_000));
  const trips = new RoundTrips();
  await faults.run((ports) => upWithoutPreview(trips.through(ports), to, state));
  return trips.all;
}

/** Each part but the last ends with a round trip that matches. A failure lists which calls wait for which. */
function expectAtMost(trips, end, limits) {
  const parts = [[]];
  for (const trip of trips) {
    parts.at(-1).push(trip);
    if (end.test(trip)) parts.push([]);
  }
  expect(parts).toHaveLength(limits.length);
  expect(parts.filter((part, index) => part.length > limits[index])).toEqual([]);
}

const EVICTION = /(^|, )evict /;
const CHANGE_OF_MEMBERS = /addLearner|promote|removeMember/;
const OTHER_CA = tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });
const withClient = (generation) =>
  tlsSpec(3, { tls: { issuer: {}, clients: [{ name: "orders", generation, reloads: true }] } });

test.each([
  ["a rolling restart", plainSpec(), plainSpec(3, { rollout: { restart: "1" } }), [29, 5, 11, 15]],
  ["adding TLS", plainSpec(), tlsSpec(), [71, 5, 11, 16, 9, 15, 19]],
  ["removing TLS", tlsSpec(), plainSpec(), [40, 9, 17, 16, 5, 11, 42]],
  ["a CA rotation", tlsSpec(), OTHER_CA, [42, 5, 11, 60, 5, 7, 19]],
  ["a revocation", withClient(1), withClient(2), [120, 5, 11, 19]],
  ["an upgrade", tlsSpec(3, { version: "3.6.18" }), tlsSpec(3, { version: "3.7.5" }), [75, 5, 11, 18]],
])("%s waits for few round trips before each eviction, and after the last", async (_, from, to, limits) => {
  expectAtMost(await roundTrips(await Scenario.settled(from), to), EVICTION, limits);
});

test.each([
  ["3 to 5 members", 3, { replicas: 5 }, [101, 12, 7, 12, 23]],
  ["5 to 3 members", 5, { replicas: 3 }, [105, 18, 29]],
  ["a replacement", 3, { replace: "db-1" }, [68, 18, 15, 71]],
])(
  "%s: few round trips precede each change of the member list, and follow the last",
  async (_, replicas, to, limits) => {
    const stack = await Stack.running({ tls: true, replicas });
    expectAtMost(await roundTrips(stack.scenario, specOf({ ...stack.config, ...to })), CHANGE_OF_MEMBERS, limits);
  },
);

/** The workload is applied to stop the members and to start the first, so the second part is the outage. */
test.each([
  ["a restore", (stack) => ({ restore: stack.snapshot() }), [67, 26, 161]],
  ["a recovery", (stack) => stack.harm("lost", 0, 2) ?? { recover: "db-1" }, [73, 29, 154]],
])("%s waits for few round trips before, during and after the outage", async (_, ask, limits) => {
  const stack = await Stack.running({ tls: true });
  const trips = await roundTrips(stack.scenario, specOf({ ...stack.config, ...ask(stack) }));
  const [stop, start] = trips.flatMap((trip, index) => (trip === "apply StatefulSet db" ? index : []));
  const marked = trips.map((trip, index) => ([stop, start].includes(index) ? "scale" : trip));
  expectAtMost(marked, /^scale$/, limits);
});

function loseAllBut(world, ordinal) {
  for (const machine of world.machines) if (machine.ordinal !== ordinal) world.loseDisk(machine, false);
  return world.machines[ordinal].name;
}

const ON_HOSTS = { ca: "a", backup: true };
const [THREE, FIVE] = [{ ...ON_HOSTS, hosts: [0, 1, 2] }, ON_HOSTS];

test.each([
  ["a rolling restart", 3, [ON_HOSTS], () => ({ ...ON_HOSTS, snapshotCount: 7 }), /activate/, [38, 23, 26, 22]],
  ["3 to 5 members", 5, [FIVE, THREE], () => FIVE, CHANGE_OF_MEMBERS, [29, 32, 15, 18, 33]],
  ["5 to 3 members", 5, [FIVE], () => THREE, CHANGE_OF_MEMBERS, [38, 22, 39]],
  [
    "a replacement",
    3,
    [ON_HOSTS],
    () => ({ ...ON_HOSTS, more: { rollout: { replace: "db-1" } } }),
    CHANGE_OF_MEMBERS,
    [37, 21, 35, 29],
  ],
  [
    "a restore",
    3,
    [ON_HOSTS],
    (world) => ({ ...ON_HOSTS, restore: world.machines[0].data.save("") }),
    /activate/,
    [70, 15, 40, 53, 43],
  ],
  [
    "a recovery",
    3,
    [ON_HOSTS],
    (world) => ({ ...ON_HOSTS, recover: loseAllBut(world, 1) }),
    /activate/,
    [76, 16, 33, 53, 49],
  ],
])("on hosts, %s waits for few round trips", async (_, machines, before, ask, end, limits) => {
  const scenario = new HostsScenario(machines, [1000]);
  for (const goal of before) await scenario.until(goal);
  scenario.world.timeline.advance(60_050 - (scenario.world.now() % 60_000));
  expectAtMost(await scenario.roundTrips(ask(scenario.world)), end, limits);
});
