import "./world/quick";
import * as fc from "fast-check";
import { Cluster } from "../../engine/cluster";
import { refuseUnhealthy } from "../../engine/restarts";
import { killEverywhere, plainSpec, Scenario, tlsSpec } from "./world";
import { crashFaulty, MISTAKES, needMemory } from "./world/mistakes";
import { searchParameters, THINNING } from "./world/search";

const memory = (limit) => ({ resources: { limits: { memory: limit } } });
const [SMALL, LARGE] = [memory("1Gi"), memory("4Gi")];
const ALL = ["db-0", "db-1", "db-2"];
const issuer = (name, more = {}) => ({ tls: { issuerRef: { name, kind: "Issuer" }, ...more } });

const CHANGES = {
  "nothing else": [{}, {}],
  "nothing else, with TLS": [issuer("ca-a"), issuer("ca-a")],
  "adding TLS": [{}, issuer("ca-a")],
  "removing TLS": [issuer("ca-a"), {}],
  "another CA": [issuer("ca-a"), issuer("ca-b")],
  "another source": [issuer("ca-a"), { tls: { ca: {} } }],
  "a rotation": [issuer("ca-a"), issuer("ca-a", { rotate: "1" })],
  "Services for peers": [{}, { service: { stablePeers: true } }],
  "no Services for peers": [{ service: { stablePeers: true } }, {}],
};

const serving = ({ world }) => world.raft.members.filter((member) => world.available(member)).length;

/** The invariant: one update brings the cluster back, and each member has the data that it had. */
async function repairs(scenario, spec) {
  const { raft, volumes } = scenario.world;
  const holders = raft.committed > 0 ? raft.members.filter(({ begun }) => begun) : [];
  const data = () => holders.map(({ ordinal }) => volumes.dataOn(ordinal));
  const [before, committed] = [data(), raft.committed];
  const result = await scenario.once(spec);
  scenario.checkReached(spec);
  await scenario.checkQuiet(spec, 1);
  scenario.verify();
  expect([data(), serving(scenario)]).toEqual([before, spec.replicas]);
  expect(raft.committed).toBeGreaterThan(committed);
  return result;
}

async function outOfMemory(names = ALL, more = {}) {
  const scenario = await Scenario.settled(plainSpec(3, { ...SMALL, ...more }));
  needMemory(scenario.world, names, "2Gi");
  return scenario;
}

describe("members that are down", () => {
  test.each([[["db-1"]], [["db-1", "db-2"]], [ALL]])("%p get the new template first, as a repair", async (names) => {
    const scenario = await outOfMemory(names, issuer("ca-a"));
    const { planned, recorded, preview } = await repairs(scenario, tlsSpec(3, LARGE));
    const restarts = (steps) => steps.filter((step) => step.includes("restart"));
    expect(restarts(recorded)).toEqual(restarts(planned));
    expect(restarts(planned).slice(0, names.length)).toEqual(
      names.toReversed().map((name) => `repair: restart ${name}`),
    );
    expect(scenario.invariants.evictions).toHaveLength(3);
    expect(preview.notes).toContain(names === ALL ? "Plan: a repair" : "Plan: a repair, then 1 rolling restart");
    expect(
      preview.notes
        .join(" ")
        .replace(/\s+/g, " ")
        .match(/OOMKilled at its memory limit of 1Gi/g),
    ).toHaveLength(1);
  });

  test("a limit that is still too low fails with the cause once, and the next one helps", async () => {
    const scenario = await outOfMemory();
    await expect(scenario.once(plainSpec(3, memory("1500Mi")))).rejects.toMatchObject({
      message: expect.stringMatching(
        /^db-0, db-1, db-2 cannot start: etcd was OOMKilled at its memory limit of 1500Mi\nRaise etcd:resources.limits.memory$/,
      ),
    });
    await repairs(scenario, plainSpec(3, LARGE));
  });

  test("a limit that somebody has added by hand is named", async () => {
    const scenario = await outOfMemory();
    const { workload } = scenario.world;
    const fieldsV1 = { "f:spec": { "f:template": { "f:spec": { "f:containers": {} } } } };
    const managedFields = [{ manager: "kubectl-set", operation: "Update", fieldsV1 }];
    workload.object = { ...workload.object, metadata: { ...workload.object.metadata, managedFields } };
    const verdict = await scenario.faults.run((ports) =>
      refuseUnhealthy(new Cluster(ports, plainSpec(3, SMALL))).catch((error) => error),
    );
    expect(verdict.message).toMatch(/Raise etcd:resources.limits.memory.*edited by kubectl-set/);
  });

  test("members that run without a quorum are not down", async () => {
    const scenario = await Scenario.settled(plainSpec(3, SMALL));
    for (const pod of scenario.world.pods) Object.assign(pod, { ready: false, readyFrom: Number.POSITIVE_INFINITY });
    await expect(scenario.once(plainSpec(3, LARGE))).rejects.toMatchObject({ name: "Refusal" });
    expect(scenario.invariants.evictions).toEqual([]);
  });

  test("another minor release is refused, and the present one repairs", async () => {
    const scenario = await outOfMemory(ALL, { version: "3.6.17" });
    await expect(scenario.once(plainSpec(3, { ...LARGE, version: "3.7.3" }))).rejects.toThrow("etcd:version 3.6.17");
    await repairs(scenario, plainSpec(3, { ...LARGE, version: "3.6.17" }));
  });

  test("another number of members is refused, and the present one repairs", async () => {
    const scenario = await outOfMemory();
    await expect(scenario.once(plainSpec(5, LARGE))).rejects.toThrow("Keep 3");
    await repairs(scenario, plainSpec(3, LARGE));
  });

  test("an upgrade that has begun goes on", async () => {
    const scenario = await Scenario.settled(plainSpec(3, { ...SMALL, version: "3.6.17" }));
    scenario.faults.onCall = () =>
      scenario.invariants.evictions.length === 2 && scenario.world.room.close("budget", 1e6);
    await expect(scenario.once(plainSpec(3, { ...SMALL, version: "3.7.3" }))).rejects.toThrow("eviction");
    scenario.disturb([]);
    scenario.world.room.open();
    needMemory(scenario.world, ALL, "2Gi");
    await repairs(scenario, plainSpec(3, { ...LARGE, version: "3.7.3" }));
  });

  test("a member whose claim is being deleted keeps its pod", async () => {
    const scenario = await outOfMemory();
    const metadata = { name: "data-db-1", deletionTimestamp: "2030-01-01T00:00:00Z" };
    scenario.world.surroundings.set("PersistentVolumeClaim/data-db-1", { metadata, spec: {} });
    await expect(scenario.once(plainSpec(3, LARGE))).rejects.toThrow("is being deleted");
    expect([scenario.invariants.evictions, serving(scenario)]).toEqual([["db-2", "db-0"], 2]);
    scenario.world.surroundings.clear();
    await scenario.once(plainSpec(3, { ...LARGE, rollout: { replace: "db-1" } }));
    expect(serving(scenario)).toBe(3);
  });

  test("those that begin to crash during the rolling restart do not hold it up", async () => {
    const scenario = await Scenario.settled(plainSpec(3, SMALL));
    scenario.faults.onCall = () => {
      if (scenario.invariants.evictions.length === 0) return;
      scenario.faults.onCall = () => {};
      needMemory(scenario.world, ALL, "2Gi");
    };
    await repairs(scenario, plainSpec(3, LARGE));
  });

  test("beside failing sidecars, members restart one at a time", async () => {
    const scenario = await Scenario.settled(plainSpec(3, SMALL));
    scenario.world.network.dnsCacheMs = 30_000;
    for (const pod of scenario.world.pods) pod.hasBrokenSidecar = true;
    const { planned, recorded } = await repairs(scenario, plainSpec(3, LARGE));
    expect(recorded).toEqual(planned);
  });

  test.each([{ storage: { size: "50Gi" } }, { maintenance: { defragment: "1" } }, issuer("ca-a")])(
    "%j may come with the repair",
    async (change) => {
      const more = { backup: { schedule: "@daily", before: true } };
      const scenario = await outOfMemory(ALL, more);
      await repairs(scenario, plainSpec(3, { ...LARGE, ...more, ...change }));
    },
  );

  test("a repair that is killed anywhere is finished by the next update", async () => {
    const changes = await killEverywhere(async (kill) => {
      const scenario = await outOfMemory(["db-0", "db-2"]);
      scenario.disturb([kill]);
      await scenario.until(plainSpec(3, LARGE));
      expect(scenario.invariants.broken).toEqual([]);
      return scenario;
    }, THINNING);
    expect(changes).toBeGreaterThan(4);
  });
});

describe("a template that cannot start", () => {
  test.each([
    ["image", /^db-2 cannot start: the image example.org\/typo:v3.7.3 cannot be pulled .*\nCorrect etcd:image/],
    ["flag", /^db-2 cannot start: etcd ended with exit code 1: invalid flag\n/],
    ["memory", /^db-2 cannot start: etcd was OOMKilled at its memory limit of 64Mi\n/],
    ["node", /^db-2 cannot start: no node can run the pod/],
  ])("a wrong %s costs no member, however often the update runs", async (name, message) => {
    const scenario = await Scenario.settled(tlsSpec());
    for (const _ of [1, 2]) {
      await expect(scenario.once(tlsSpec(3, MISTAKES[name]))).rejects.toThrow(message);
      expect(serving(scenario)).toBe(3);
    }
    expect((await repairs(scenario, tlsSpec())).planned).toEqual([]);
  });

  test("the next update takes it back if one is killed", async () => {
    const changes = await killEverywhere(async (kill) => {
      const scenario = await Scenario.settled(plainSpec());
      scenario.disturb([kill]);
      const { failureCode } = await scenario.once(plainSpec(3, MISTAKES.image)).catch((error) => error);
      scenario.faults.end();
      scenario.world.timeline.advance(30_000);
      await expect(scenario.once(plainSpec(3, MISTAKES.image))).rejects.toThrow("all members serve");
      expect([serving(scenario), scenario.invariants.broken]).toEqual([3, []]);
      return { failures: failureCode ? [] : ["killed"] };
    }, 2);
    expect(changes).toBeGreaterThan(4);
  });

  test.each([
    [3, "flag", 3],
    [1, "image", 1],
    [1, "flag", 0],
  ])(
    "in an upgrade of %i with a wrong %s, %i serve: data that a newer release may have migrated stays with it",
    async (replicas, name, count) => {
      const scenario = await Scenario.settled(plainSpec(replicas, { version: "3.6.17" }));
      await expect(scenario.once(plainSpec(replicas, { version: "3.7.3", ...MISTAKES[name] }))).rejects.toThrow();
      expect(serving(scenario)).toBe(count);
      await repairs(scenario, plainSpec(replicas, { version: "3.7.3" }));
    },
  );

  test.each([1, 3])(
    "an upgrade whose image none of %i pods can pull is reverted after any number of tries",
    async (replicas) => {
      const [from, to] = [{ version: "3.6.17" }, { version: "3.7.3", ...MISTAKES.image }].map((keys) =>
        plainSpec(replicas, keys),
      );
      const scenario = await Scenario.settled(from);
      const { world, invariants } = scenario;
      scenario.faults.onCall = () => {
        if (invariants.evictions.length > 0)
          scenario.faults.restart([{ kind: "kill-before", change: 0, call: 0, choice: 0 }]);
      };
      await scenario.once(to).catch(() => {});
      scenario.disturb([]);
      invariants.podsReplaced = true;
      for (const pod of [...world.pods]) world.deletePod(pod);
      world.timeline.advance(60_000);
      for (const _ of [1, 2]) await expect(scenario.once(to)).rejects.toThrow("cannot be pulled");
      expect(serving(scenario)).toBe(0);
      await repairs(scenario, from);
    },
  );

  test("a value that only an earlier release accepted is corrected", async () => {
    const scenario = await Scenario.settled(tlsSpec());
    const former = {
      ...tlsSpec(),
      extraArgs: { "quota-backend-bytes": "8GB" },
      extraEnv: [{ name: "GOMEMLIMIT", value: "1GB" }],
    };
    await scenario.once(former);
    await repairs(scenario, tlsSpec(3, { settings: { quota: "1Gi" } }));
  });

  test.each([
    ["the version", { version: "3.7.3", image: "example.org/etcd:stable" }],
    ["the image", { version: "3.6.17" }],
  ])(
    "an image with a newer release than the config says stops at its first member, until %s is corrected",
    async (_, keys) => {
      const scenario = await Scenario.settled(plainSpec(3, { version: "3.6.17" }));
      scenario.world.kubelet.releases.set("example.org/etcd:stable", "3.7.3");
      const wrong = plainSpec(3, { version: "3.6.17", image: "example.org/etcd:stable" });
      for (const _ of [1, 2])
        await expect(scenario.once(wrong)).rejects.toThrow("contains etcd 3.7.3, but etcd:version is 3.6.17");
      expect([scenario.invariants.evictions, serving(scenario)]).toEqual([["db-2"], 3]);
      await repairs(scenario, plainSpec(3, keys));
    },
  );

  test("a failure that passes is waited out", async () => {
    const scenario = await Scenario.settled(plainSpec());
    scenario.world.timeline.after(30_000, () => scenario.world.kubelet.fatalFlags.clear());
    await repairs(scenario, plainSpec(3, MISTAKES.flag));
  });
});

test("if all members are down behind a DNS cache, writes are back as soon as it forgets their previous pods", async () => {
  const scenario = await outOfMemory();
  const { network, raft, timeline } = scenario.world;
  network.dnsCacheMs = 30_000;
  timeline.advance(30_000);
  const { committed } = raft;
  const writes = [];
  for (const ms of [29_000, 35_000]) timeline.after(ms, () => writes.push(raft.committed > committed));
  await repairs(scenario, plainSpec(3, LARGE));
  timeline.advance(35_000);
  expect(writes).toEqual([false, true]);
});

const drawn = fc.record({
  replicas: fc.constantFrom(3, 1, 5, 2, 3),
  change: fc.constantFrom(...Object.keys(CHANGES)),
  mistake: fc.constantFrom(...Object.keys(MISTAKES)),
  when: fc.constantFrom("with the change", "killed", "by itself", "at the creation"),
  killAt: fc.nat(40),
  ordinals: fc.subarray([0, 1, 2, 3, 4], { minLength: 1 }),
  reverts: fc.boolean(),
  dnsCacheMs: fc.constantFrom(0, 30_000),
  durations: fc.array(fc.nat(100), { maxLength: 5 }),
});

test("the corrected config brings the cluster back in one update, with all its data", async () => {
  const property = fc.property(drawn, async (story) => {
    const { replicas, when, ordinals, durations } = story;
    const [from, to] = CHANGES[story.change].map((keys) => (more) => plainSpec(replicas, { ...keys, ...more }));
    const mistake = MISTAKES[story.mistake];
    const scenario = new Scenario(from(SMALL), { durations });
    const { world, invariants } = scenario;
    if (when === "at the creation") {
      await expect(scenario.once(from(mistake))).rejects.toThrow();
      return void (await repairs(scenario, from(LARGE)));
    }
    await scenario.until(from(SMALL));
    world.network.dnsCacheMs = story.dnsCacheMs;
    if (when === "with the change") {
      await expect(scenario.once(to(mistake))).rejects.toThrow("all members serve");
      expect(serving(scenario)).toBe(replicas);
    } else {
      scenario.disturb([{ kind: "kill-after", change: story.killAt, call: 0, choice: 0 }]);
      await scenario.once(to(when === "killed" ? mistake : SMALL)).catch(() => {});
      scenario.disturb([]);
      world.timeline.advance(30_000);
      const hit = world.pods.filter(({ ordinal }) => ordinals.includes(ordinal));
      invariants.podsReplaced = when === "killed";
      if (when === "killed") for (const pod of hit) world.deletePod(pod);
      else for (const { name } of hit) world.kubelet.memoryNeeds.set(name, "2Gi");
      crashFaulty(world);
      world.timeline.advance(30_000);
    }
    await repairs(scenario, (story.reverts ? from : to)(LARGE));
  });
  await fc.assert(property, searchParameters(150));
}, 3_600_000);
