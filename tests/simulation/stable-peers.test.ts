import "./world/quick";
import * as fc from "fast-check";
import { givenSpec, killEverywhere, plainSpec, Scenario, SIZE_FAULTS, schedule, tlsSpec } from "./world";
import { searchParameters } from "./world/search";
import { ANY_NAME } from "./world/specs";

const service = { stablePeers: true, stableEndpoints: true };
const plain = (replicas = 3) => plainSpec(replicas, { service });
const tls = (more = {}, replicas = 3) => tlsSpec(replicas, { service, ...more });
const issuer = (name, more = {}) => ({ tls: { issuerRef: { name, kind: "Issuer" }, ...more } });
const backup = { schedule: "0 3 * * *", restore: { snapshot: "db-20260101T030000Z.db" } };

const urlCounts = ({ world }) => world.raft.members.map(({ peerUrls }) => peerUrls.length);

async function asPlanned(scenario, spec) {
  const start = scenario.world.now();
  const { planned, recorded } = await scenario.once(spec);
  const ms = scenario.world.now() - start;
  expect(recorded).toEqual(planned);
  scenario.checkReached(spec);
  await scenario.checkQuiet(spec, 1);
  scenario.verify();
  return ms;
}

const SWITCHES = [
  ["on without TLS", plainSpec(), plain()],
  ["off without TLS", plain(), plainSpec()],
  ["on", tlsSpec(), tls()],
  ["off", tls(), tlsSpec()],
  ["on for five members with a CA of their own", tlsSpec(5, { tls: { ca: {} } }), tls({ tls: { ca: {} } }, 5)],
  ["on with a rotation", tlsSpec(), tls(issuer("ca-a", { rotate: "1" }))],
  ["on with two more members", tlsSpec(), tls({}, 5)],
];

const TLS_CHANGES = [
  ["adding TLS", plain(), tls()],
  ["a new CA", tls(), tls(issuer("ca-b"))],
  ["removing TLS", tls(), plain()],
];

const OTHERS = [
  ["adding TLS and the key", plainSpec(), tls()],
  ["removing TLS and the key", tls(), plainSpec()],
  ["adding TLS and removing the key", plain(), tlsSpec()],
  ["a new CA and the key", tlsSpec(), tls(issuer("ca-b"))],
  ["scaling out from one member", tls({}, 1), tls()],
  ["scaling in", tls({}, 5), tls()],
  ["a replacement", tls(), tls({ rollout: { replace: "db-0" } })],
];

test.each(SWITCHES)("turning the key %s restarts nobody", async (_, from, to) => {
  const scenario = await Scenario.settled(from);
  await asPlanned(scenario, to);
  expect(scenario.invariants).toMatchObject({ evictions: [], moves: [] });
});

test.each(TLS_CHANGES)("%s takes no longer behind a DNS cache", async (_, from, to) => {
  const times = [];
  for (const cacheMs of [0, 30_000]) {
    const scenario = await Scenario.settled(from);
    scenario.world.network.dnsCacheMs = cacheMs;
    times.push(await asPlanned(scenario, to));
  }
  expect(times[1]).toBe(times[0]);
});

test.each([...OTHERS, ["a restore", tls(), tls({ backup })]])("%s goes as planned", async (_, from, to) => {
  const scenario = await Scenario.settled(from);
  scenario.world.network.dnsCacheMs = 30_000;
  await asPlanned(scenario, to);
});

test("a new cluster from a snapshot uses the Services", async () => {
  const spec = plainSpec(3, { service, backup });
  const scenario = new Scenario(spec);
  scenario.world.surroundings.set("PersistentVolumeClaim/db-backups", { metadata: { name: "db-backups" }, spec: {} });
  await asPlanned(scenario, spec);
});

test.each([[[false, true]], [[true]]])("a migration uses them when the old members have left: %p", async (updates) => {
  const specOf = (removeOld) => plainSpec(3, { service, migrate: { statefulSet: "old", removeOld } });
  const scenario = new Scenario(specOf(false), { old: 3 });
  scenario.world.timeline.advance(30_000);
  for (const removeOld of updates) {
    await asPlanned(scenario, specOf(removeOld));
    expect(urlCounts(scenario)).toEqual(removeOld ? [2, 2, 2] : [1, 1, 1, 1, 1, 1]);
  }
});

test("a gauge that calls the heir inactive costs one trial, and no TTL", async () => {
  const times = [];
  for (const isStuck of [false, true]) {
    const scenario = await Scenario.settled(plain());
    if (isStuck) scenario.world.peerMetrics.stuck.add("db-0");
    times.push(await asPlanned(scenario, plainSpec(3, { service, rollout: { restart: "a" } })));
  }
  expect(times[1] - times[0]).toBeLessThan(5000);
});

test("turning it off right after a restart waits for DNS", async () => {
  const scenario = await Scenario.settled(tls());
  scenario.world.network.dnsCacheMs = 30_000;
  await scenario.once(tls({ rollout: { restart: "a" } }));
  await asPlanned(scenario, tlsSpec(3, { rollout: { restart: "a" } }));
});

test("clients that name the pods still get their time to change the scheme", async () => {
  const more = { service: { stablePeers: true, stableEndpoints: false } };
  const scenario = await Scenario.settled(plainSpec(3, more));
  const { world, invariants, faults } = scenario;
  world.network.dnsCacheMs = 30_000;
  const stale = new Set();
  faults.onCall = () => invariants.evictions.length === 3 && stale.add(world.network.isStale);
  await scenario.once(tlsSpec(3, more));
  expect(stale).toContain(false);
});

describe("a network that does not allow it", () => {
  test.each([
    ["masquerades", () => "masqueraded", tlsSpec(), tls(), "masquerades connections", [1, 1, 1]],
    ["masquerades, and TLS is added", () => "masqueraded", plain(), tls(), "masquerades connections", [1, 1, 1]],
    [
      "masquerades, and the cluster is new",
      () => "masqueraded",
      undefined,
      tls(),
      "masquerades connections",
      [1, 1, 1],
    ],
    ["drops the packets", () => "dropped", plainSpec(), plain(), "firewall drops", [1, 1, 1]],
    [
      "drops only those to the leader",
      (n) => (n ? "forwarded" : "dropped"),
      tlsSpec(),
      tls(),
      "Service db-0-peer",
      [1, 2, 2],
    ],
  ])("%s: the update goes back and says why, and both ways out work", async (_, fate, from, to, why, counts) => {
    for (const mendsNetwork of [false, true]) {
      const scenario = new Scenario(from ?? to);
      const { network, raft } = scenario.world;
      network.service = fate;
      if (from) {
        await scenario.until(from);
        scenario.invariants.moved("db-0", raft.leader.name);
      }
      const error = await scenario.once(to).catch((thrown) => thrown);
      expect(error).toMatchObject({
        failureCode: "ETCD_PEER_SERVICE_UNREACHABLE",
        message: expect.stringContaining(why),
      });
      expect(urlCounts(scenario)).toEqual(counts);
      if (mendsNetwork) network.service = () => "forwarded";
      await scenario.until(mendsNetwork ? to : to.tls ? tlsSpec() : plainSpec());
      scenario.verify();
    }
  });

  test("is found out by the next update if one is killed", async () => {
    const changes = await killEverywhere(async (kill) => {
      const scenario = await Scenario.settled(plainSpec());
      scenario.world.network.service = () => "dropped";
      scenario.disturb([kill]);
      const { failureCode } = await scenario.once(plain()).catch((error) => error);
      scenario.faults.end();
      await expect(scenario.once(plain())).rejects.toThrow("cannot dial");
      expect(urlCounts(scenario)).toEqual([1, 1, 1]);
      return { failures: failureCode ? [] : ["killed"] };
    }, 3);
    expect(changes).toBeGreaterThan(3);
  });

  test("gets time to learn of the new Services", async () => {
    const scenario = await Scenario.settled(plainSpec());
    const { world } = scenario;
    const knownAt = world.now() + 30_000;
    world.network.service = () => (world.now() < knownAt ? "dropped" : "forwarded");
    await asPlanned(scenario, plain());
  });

  test.each([false, true])("later leaves the members their pods' names; a gauge is stuck: %p", async (isStuck) => {
    const scenario = await Scenario.settled(tls());
    if (isStuck) scenario.world.peerMetrics.stuck.add("db-0");
    Object.assign(scenario.world.network, { service: () => "masqueraded", dnsCacheMs: 30_000 });
    await asPlanned(scenario, tls({ rollout: { restart: "a" } }));
  });
});

test("the preview refuses a given peer certificate without the names of the Services", async () => {
  const scenario = await Scenario.settled(givenSpec());
  const spec = tls({ tls: { secrets: givenSpec().tls.secrets, ...ANY_NAME } });
  await expect(scenario.once(spec)).rejects.toThrow("does not name db-0-peer.data.svc.cluster.local");
  await asPlanned(scenario, givenSpec());
});

test("a member gets its name back in time if an interrupted scale-in is reverted", async () => {
  const scenario = new Scenario(tls({}, 5), { durations: [] });
  await scenario.until(tls({}, 5));
  scenario.disturb([{ kind: "kill-after", at: "removeMember a4", choice: 0 }]);
  await scenario.until(tls(), { to: tls({}, 5), wavering: false });
  scenario.verify();
  expect(urlCounts(scenario)).toEqual([2, 2, 2, 2, 2]);
});

test("whatever goes wrong, the members end under the right URLs", async () => {
  const changes = [...SWITCHES, ...TLS_CHANGES, ...OTHERS];
  const drawn = fc.record({ name: fc.constantFrom(...changes.map(([name]) => name)), chance: schedule(["template"]) });
  const property = fc.property(drawn, async ({ name, chance: { faults, durations, revert, wavering } }) => {
    const [, from, to] = changes.find(([each]) => each === name);
    const scenario = new Scenario(from, { durations });
    await scenario.until(from);
    scenario.disturb(faults.filter(({ kind }) => SIZE_FAULTS.includes(kind)));
    await scenario.until(to, revert ? { to: from, wavering } : undefined);
    scenario.verify();
  });
  await fc.assert(property, searchParameters(120));
}, 3_600_000);
