import "./world/quick";
import { ledgerName } from "../../config";
import { beforeStop, during, foreignContent, interrupt, NO_REQUEST, Stack } from "./world/data";
import { loseCluster, recovering, refusal, restoring, withSnapshot } from "./world/gitops-loss";
import { damageData } from "./world/hashes";
import { ledgerOf } from "./world/requests";

/*
 * Clients write, and disks return, after an update has looked and before the members stop. The judge of copies fails if a
 * volume is deleted with a write that is nowhere else.
 */

jest.setTimeout(120_000);

const PLAIN = { backup: { schedule: "0 3 * * *" } };
const REVIEW_MS = 60_000;

const writesIn = ({ history }, era = 0) => history[era];
const wayBack = (world) => world.snapshots.files.get(ledgerOf(world).entries.at(-1).saved);
const beforeRestore = ({ snapshots }) => [...snapshots.files.keys()].filter((name) => name.includes("before-restore"));

/** Returns a function that tells how many writes the present cluster had acknowledged in the end. */
function acknowledged(world) {
  const begin = world.data.begin.bind(world.data);
  let writes: number | undefined;
  world.data.begin = (...args) => {
    writes ??= world.raft.committed;
    begin(...args);
  };
  return () => writes;
}

/** Something happens while the stage that stops the members is in review. */
function inReview(story, happen) {
  story.rejects = (change) => {
    if (change !== "stop the members") return false;
    story.rejects = () => false;
    happen();
    story.world.timeline.advance(REVIEW_MS);
    return false;
  };
}

function stall({ world }, ...ordinals) {
  for (const pod of world.pods.filter(({ ordinal }) => ordinals.includes(ordinal))) {
    world.volumes.harm(pod.ordinal, "stalled");
    world.crashContainer(pod);
  }
  world.timeline.advance(30_000);
}

describe.each([
  ["keys", () => {}],
  ["leases", ({ data, raft }) => Object.assign(data, { leasesFrom: raft.committed })],
])("with a lock file, and clients that write %s", (_, choose) => {
  test("a restore saves what they write during the review", async () => {
    const { story, snapshot } = await withSnapshot(PLAIN);
    const writes = acknowledged(story.world);
    choose(story.world);
    inReview(story, () => {});
    await story.finish(restoring(PLAIN, snapshot));
    expect(writesIn(wayBack(story.world))).toBe(writes());
  });

  test("a recovery keeps what they write after a disk has returned", async () => {
    const { story } = await withSnapshot(PLAIN);
    const { world } = story;
    world.loseNode(world.pods[2]);
    stall(story, 0);
    world.volumes.replay("data-db-0");
    const [before, writes] = [world.raft.committed, acknowledged(world)];
    choose(world);
    inReview(story, () => world.volumes.revive());
    await story.finish(recovering(PLAIN, "db-1"));
    expect(writes()).toBeGreaterThan(before);
    expect(writesIn(world.data.base)).toBe(writes());
  });

  test("a recovery starts the members again if the others have formed a quorum", async () => {
    const { story } = await withSnapshot(PLAIN);
    const { world } = story;
    stall(story, 0, 1, 2);
    choose(world);
    inReview(story, () => world.volumes.revive([0, 2]));
    expect(await refusal(story.update(recovering(PLAIN, "db-1")))).toMatch(/a quorum again. The members were started/);
    expect([world.data.era, world.raft.hasQuorum()]).toEqual([0, true]);
    story.verify();
  });
});

test("a rebuild keeps a volume that gets data during the review", async () => {
  const { story, snapshot } = await withSnapshot(PLAIN);
  const { volumes } = story.world;
  loseCluster(story);
  inReview(story, () => volumes.copy("data-db-1", foreignContent({ history: { 0: 1e6 } })));
  expect(await refusal(story.update(restoring(PLAIN, snapshot)))).toMatch(/data-db-1 has got data in the meantime/);
  expect([volumes.contents().has("data-db-1"), story.world.replicas]).toEqual([true, 3]);
});

test("no member stops while Kubernetes would delete its volume for that", async () => {
  const policy = (whenScaled) => (workload) => ({
    ...workload,
    spec: { ...workload.spec, persistentVolumeClaimRetentionPolicy: { whenScaled } },
  });
  const { story, snapshot } = await withSnapshot(PLAIN, { patch: policy("Delete") });
  const message = await refusal(story.update(restoring(PLAIN, snapshot)));
  expect(story.applies).toEqual([]);
  story.patch = policy(/"whenScaled":"(\w+)"/.exec(message)[1]);
  story.sync(story.rendered().objects);
  await story.finish(restoring(PLAIN, snapshot));
  expect(story.world.jobs.restored).toBe(snapshot);
});

describe("with Pulumi", () => {
  let stack: Stack;
  let writes: () => number | undefined;
  beforeEach(async () => {
    stack = await Stack.running();
    writes = acknowledged(stack.world);
  });

  const restore = () => ({ restore: stack.world.snapshots.ordinary[0] });

  test("a recovery gets the writes that are only in the log", async () => {
    stack.harm("stalled", 0, 1, 2);
    await stack.succeed({ recover: "db-1" });
    expect(writesIn(stack.world.data.base)).toBe(writes());
    await stack.verifyHealthy();
  });

  test("a recovery keeps what clients write after a disk has returned", async () => {
    const { world } = stack;
    stack.harm("lost", 2);
    stack.harm("stalled", 0);
    const before = world.raft.committed;
    beforeStop(stack, () => stack.revive());
    await stack.succeed({ recover: "db-1" });
    expect(writes()).toBeGreaterThan(before);
    expect(writesIn(world.data.base)).toBe(writes());
    await stack.verifyHealthy();
  });

  test("nothing is saved again if nothing was written", async () => {
    const { world } = stack;
    const { era } = world.data;
    const replicate = world.raft.replicate.bind(world.raft);
    world.raft.replicate = (now) => {
      if (world.data.era === era) world.raft.lastCommitAt = now;
      else replicate(now);
    };
    await stack.succeed(restore());
    expect(beforeRestore(world)).toHaveLength(1);
    expect(writesIn(wayBack(world))).toBe(writes());
  });

  test.each(["keys", "leases"])("clients do not wait for the snapshot of their last %s", async (what) => {
    const { world } = stack;
    if (what === "leases") world.data.leasesFrom = world.raft.committed;
    await during(stack, restore(), "serving", () => expect(beforeRestore(world)).toHaveLength(1));
    expect(beforeRestore(world)).toHaveLength(2);
    expect(writesIn(wayBack(world))).toBe(writes());
    await stack.verifyHealthy();
  });

  describe("before the last writes are saved", () => {
    const owed = () => ledgerOf(stack.world).restoring.owed;

    test.each(["emptied", "copied", "written"] as const)("a revert returns to them, when %s", async (phase) => {
      await interrupt(stack, restore(), phase);
      expect(beforeRestore(stack.world)).not.toContain(owed().snapshot);
      await stack.succeed(NO_REQUEST);
      expect(writesIn(stack.world.data.base)).toBe(writes());
      await stack.verifyHealthy();
    });

    test("the advice of a failed restore returns to them", async () => {
      const { world } = stack;
      world.jobs.isUnschedulable = (claims) => claims.includes("data-db-0") && claims.length > 1;
      const { error } = await stack.up(restore());
      const advised = /To return to it, set \S+: (\S+\.db)/.exec(error!)![1];
      expect(beforeRestore(world)).not.toContain(advised);
      world.jobs.isUnschedulable = () => false;
      await stack.succeed({ restore: advised });
      expect(writesIn(world.data.base)).toBe(writes());
      await stack.verifyHealthy();
    });

    test("another snapshot is restored without losing them", async () => {
      const { world } = stack;
      await interrupt(stack, restore(), "emptied");
      await stack.succeed({ restore: world.snapshots.ordinary[1] });
      expect(writesIn(wayBack(world))).toBe(writes());
      await stack.verifyHealthy();
    });

    test("they come from the third volume if the second is lost", async () => {
      await interrupt(stack, restore(), "emptied");
      stack.world.volumes.delete(Number(owed().from.at(-1)));
      await stack.succeed(NO_REQUEST);
      expect(writesIn(stack.world.data.base)).toBe(writes());
      await stack.verifyHealthy();
    });

    test("a revert says so if all of their volumes are lost, and the next one returns to the first snapshot", async () => {
      const { world } = stack;
      await interrupt(stack, restore(), "emptied");
      const [first] = beforeRestore(world);
      for (const ordinal of [1, 2]) world.volumes.delete(ordinal);
      expect((await stack.up(NO_REQUEST)).error).toContain(`the writes after ${first} were lost`);
      await stack.succeed();
      expect(world.data.base.origin).toBe(first);
    });
  });

  test.each(["stopping", "emptied", "copied", "written"] as const)(
    "the ledger of 0.7.0, killed when %s, leads to a snapshot with the last write",
    async (phase) => {
      const { world } = stack;
      await interrupt(stack, restore(), phase);
      const ledger = ledgerOf(world);
      const [saved, ...later] = beforeRestore(world);
      for (const name of later) world.snapshots.files.delete(name);
      const { token, members, staged, phase: reached } = ledger.restoring;
      const text = JSON.stringify({ ...ledger, restoring: { token, members, staged, phase: reached, saved } });
      const name = ledgerName(world.spec);
      world.configMaps.set(name, { ...world.configMaps.get(name), data: { "ledger.json": text } });
      await stack.succeed();
      expect(wayBack(world)).toMatchObject({ history: { 0: writes() }, origin: undefined });
      await stack.verifyHealthy();
    },
  );

  test("the snapshot gets its own volume if no node can mount both, and one line returns to it", async () => {
    const { world } = stack;
    const mounted: string[][] = [];
    world.jobs.isUnschedulable = (claims) => {
      mounted.push(claims);
      return claims.includes("db-backups") && claims.some((claim) => claim.startsWith("data-"));
    };
    const { notes } = await stack.succeed(restore());
    const [, claim, saved] = /delete PersistentVolumeClaim (\S+), .*snapshot: (\S+)/.exec(notes.join("\n"))!;
    mounted.length = 0;
    await stack.succeed({ restore: saved });
    expect([mounted[0][0], writesIn(world.data.base)]).toEqual([claim, writes()]);
    await stack.verifyHealthy();
  });

  test("the last writes are not saved from a member whose data differs", async () => {
    const { world } = stack;
    const mounted = new Set<string>();
    world.jobs.isUnschedulable = (claims) => {
      if (claims.includes("db-backups")) for (const claim of claims) mounted.add(claim);
      return false;
    };
    damageData(world, "db-0");
    await stack.succeed(restore());
    expect([...mounted].filter((claim) => claim.startsWith("data-"))).toEqual(["data-db-1"]);
  });

  test("a restore does without a volume that cannot be read, if most can", async () => {
    stack.world.jobs.isUnschedulable = (claims) => claims.includes("data-db-2");
    await stack.succeed(restore());
    await stack.verifyHealthy();
  });

  test("otherwise the members start again, and the advice leads to the restore", async () => {
    const { world } = stack;
    world.jobs.isUnschedulable = (claims) => claims.includes("data-db-1") || claims.includes("data-db-2");
    const { error } = await stack.up(restore());
    expect(error).toMatch(/db-1 may have writes that are not saved.*The members were started again/);
    stack.wait();
    expect([world.data.era, stack.isHealthy]).toEqual([0, true]);
    world.jobs.isUnschedulable = () => false;
    await stack.succeed({ ...NO_REQUEST, restore: /write (\S+) to retry/.exec(error!)![1] });
    expect(world.data.era).toBe(1);
    await stack.verifyHealthy();
  });
});
