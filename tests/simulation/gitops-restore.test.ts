import "./world/quick";
import { readFileSync } from "node:fs";
import { renderLocked } from "../../construct/locked-cluster";
import { killEverywhere } from "./world";
import { GitOpsStory } from "./world/gitops";
import {
  loseCluster,
  PRODUCTION,
  recovering,
  refusal,
  restoring,
  takeSnapshot,
  withSnapshot,
} from "./world/gitops-loss";
import { GITOPS_STRIDE, sampled } from "./world/killed";
import { ANY_NAME } from "./world/specs";

jest.setTimeout(120_000);

const { tls: _, auth: __, ...PLAIN } = PRODUCTION;
const SOURCES = {
  "no TLS": PLAIN,
  "tls.issuer": PRODUCTION,
  "tls.issuerRef": { ...PRODUCTION, tls: { issuerRef: { name: "ca-a", kind: "Issuer" } } },
  "tls.secrets": {
    ...PLAIN,
    tls: {
      secrets: { server: "given-given-server", peer: "given-given-peer", client: "given-given-client" },
      ...ANY_NAME,
    },
  },
};

const BOTH_CHOICES = /^ETCD_DATA_LOST.*backup\.restore\.snapshot.*--start-empty/s;

function loseQuorum({ world }, left) {
  for (const pod of world.pods) if (pod.ordinal !== left) world.loseNode(pod);
  world.timeline.advance(60_000);
}

/** Nobody has ever written to the cluster that forms. */
function forgetData({ world, invariants }) {
  Object.assign(world.raft, { members: [], committed: 0, leader: undefined });
  Object.assign(invariants.copies, { revision: 0 });
  world.raft.bootstrap("https");
  world.accounts.load({ accounts: { users: [], roles: [] }, passwords: {} });
  world.etcdUser = undefined;
}

describe.each(["kubectl", "argo"])("with %s", (pipeline) => {
  test("a snapshot replaces the data, and the members stop through the lock file", async () => {
    const { story, snapshot } = await withSnapshot(PRODUCTION, { pipeline });
    await story.finish(restoring(PRODUCTION, snapshot));
    expect(story.world.jobs.restored).toBe(snapshot);
    expect(story.applies).toContain("stop the members");
    expect(story.world.snapshots.saved.name).toMatch(/before-restore/);
  });

  test("a lost quorum is recovered", async () => {
    const { story } = await withSnapshot(PRODUCTION, { pipeline });
    loseQuorum(story, 1);
    await story.finish(recovering(PRODUCTION, "db-1"));
    expect(story.world.jobs.restored).toBe("data-db-1");
  });

  test.each(Object.entries(SOURCES))("a lost cluster with %s comes back in one run", async (_name, config) => {
    const { story, snapshot } = await withSnapshot(config, { pipeline });
    loseCluster(story);
    const before = story.invariants.evictions.length;
    await story.finish(restoring(config, snapshot));
    expect([story.world.jobs.restored, story.invariants.evictions.length]).toEqual([snapshot, before]);
    // Argo CD applies no later commit while it waits for members that cannot become ready.
    expect(story.applies[0]).toBe("stop the members");
  });
});

describe("a controller that waits for the members before its next sync", () => {
  const cases = {
    "a restore": (_story, snapshot) => restoring(PRODUCTION, snapshot),
    "a recovery": (story) => {
      loseQuorum(story, 1);
      return recovering(PRODUCTION, "db-1");
    },
    "more members": () => ({ ...PRODUCTION, replicas: 5 }),
    "a replacement": () => ({ ...PRODUCTION, rollout: { replace: "db-1" } }),
  };

  test.each(Object.entries(cases))("does not block %s", async (_name, prepare) => {
    const { story, snapshot } = await withSnapshot(PRODUCTION, { pipeline: "argo", hasWaves: true });
    await story.finish(prepare(story, snapshot));
  });
});

test("a restore that was killed before the members stopped saves their data again", async () => {
  const { story, snapshot } = await withSnapshot();
  story.rejects = (change) => change === "stop the members";
  await expect(story.update(restoring(PRODUCTION, snapshot))).rejects.toThrow();
  story.rejects = () => false;
  story.world.timeline.advance(600_000);
  const resumedAt = story.world.now();
  await story.finish(restoring(PRODUCTION, snapshot));
  expect(story.world.snapshots.saved.at).toBeGreaterThan(resumedAt);
});

test("a restore also carries out a TLS change that was merged before", async () => {
  const { story, snapshot } = await withSnapshot(PLAIN);
  await story.finish(restoring({ ...PLAIN, tls: PRODUCTION.tls }, snapshot));
  expect(story.world.jobs.restored).toBe(snapshot);
});

test("the advice for a lost quorum works although an earlier restore is still in the props", async () => {
  const { story, snapshot } = await withSnapshot();
  await story.finish(restoring(PRODUCTION, snapshot));
  loseQuorum(story, 1);
  await refusal(story.update(restoring(PRODUCTION, snapshot), { isPreview: true }));
  const [, member] = /remove etcd:backup.restore, .* name (\S+) in etcd:rollout.recover/.exec(story.warnings.join());
  await story.finish(recovering(PRODUCTION, member));
  expect(story.world.jobs.restored).toBe("data-db-1");
});

test("a damaged snapshot stops no member", async () => {
  const { story, snapshot } = await withSnapshot();
  story.world.snapshots.files.get(snapshot).damaged = true;
  const pods = story.world.pods.map(({ uid }) => uid);
  expect(await refusal(story.update(restoring(PRODUCTION, snapshot)))).toMatch(
    /checksum is wrong. No member was touched/,
  );
  await story.finish(PRODUCTION);
  expect(story.world.pods.map(({ uid }) => uid)).toEqual(pods);
});

describe("a lost cluster", () => {
  test.each([
    ["another CA", { tls: { issuer: { generation: 2 } } }],
    ["another source", { tls: SOURCES["tls.issuerRef"].tls }],
    ["more members and larger volumes", { replicas: 5, storage: { size: "30Gi" } }],
  ])("comes back with %s, which was merged before", async (_name, change) => {
    const { story, snapshot } = await withSnapshot();
    const { volumeClaimTemplates } = story.world.workload.object.spec;
    loseCluster(story);
    await story.finish(restoring({ ...PRODUCTION, ...change }, snapshot));
    expect(story.world.jobs.restored).toBe(snapshot);
    expect(story.world.workload.object.spec.volumeClaimTemplates).toEqual(volumeClaimTemplates);
  });

  test.each([3, 9, 15])("comes back if it was lost after change %i of a CA rotation", async (change) => {
    const { story, snapshot } = await withSnapshot();
    const rotated = { ...PRODUCTION, tls: { issuer: { generation: 2 } } };
    story.disturb([{ kind: "kill-after", change, call: 0, choice: 0 }]);
    await expect(story.update(rotated)).rejects.toThrow();
    loseCluster(story);
    await story.finish(restoring(rotated, snapshot));
    expect(story.world.jobs.restored).toBe(snapshot);
  });

  test.each([
    ["a scheduled run", PRODUCTION],
    ["a recovery", recovering(PRODUCTION, "db-0")],
  ])("is left alone by %s, which names both choices", async (_name, config) => {
    const { story } = await withSnapshot();
    loseCluster(story);
    const file = readFileSync(story.lock, "utf8");
    expect(await refusal(story.update(config))).toMatch(BOTH_CHOICES);
    expect([readFileSync(story.lock, "utf8"), story.applies]).toEqual([file, []]);
  });

  test("restarts the listed applications, and warns of the others", async () => {
    const config = { ...PRODUCTION, tls: { issuer: {}, clients: [{ name: "orders", restart: ["deployment/shop"] }] } };
    const { story, snapshot } = await withSnapshot(config);
    loseCluster(story);
    story.world.timeline.advance(30_000);
    const shop = story.world.clients.deploy("shop", "Deployment", "db-client-orders-cert");
    story.world.timeline.advance(30_000);
    await story.update(restoring(config, snapshot));
    expect(story.lines.join("\n")).toMatch(/the CA changes. Restart the clients/);
    expect(story.lines.join("\n")).not.toMatch(/no client (loses|is known)/);
    const { data } = story.world.configMaps.get("db-trust-bundle");
    expect(shop.pods.map(({ process }) => process.bundle)).toEqual([data["ca.crt"], data["ca.crt"]]);
  });

  test("is left alone while a user's Secret is missing", async () => {
    const config = { ...PRODUCTION, auth: { ...PRODUCTION.auth, users: [{ name: "orders", secretName: "orders" }] } };
    const { story, snapshot } = await withSnapshot();
    loseCluster(story);
    expect(await refusal(story.update(restoring(config, snapshot)))).toContain("Secret data/orders does not exist");
    expect(story.applies).toEqual([]);
  });

  test("does not form because `new` is still set", async () => {
    const { story } = await withSnapshot();
    loseCluster(story);
    const { objects, notices } = renderLocked(story.source(PRODUCTION), true);
    story.sync(objects);
    story.world.timeline.advance(120_000);
    expect(story.world.pods.map(({ ready }) => ready)).toEqual([false, false, false]);
    expect(notices[0].fix).toMatch(/backup\.restore\.snapshot.*--start-empty/);
  });

  test("keeps waiting after a snapshot that does not exist, and takes the corrected name", async () => {
    const { story, snapshot } = await withSnapshot();
    loseCluster(story);
    expect(await refusal(story.update(restoring(PRODUCTION, "db-20200101T000000Z.db")))).toMatch(
      /there is no snapshot/,
    );
    expect(await refusal(story.update(PRODUCTION))).toMatch(BOTH_CHOICES);
    await story.finish(restoring(PRODUCTION, snapshot));
    expect(story.world.jobs.restored).toBe(snapshot);
  });

  test("on static volumes needs `discard`, and deletes them only after the snapshot has passed its test", async () => {
    const { story, snapshot } = await withSnapshot();
    for (const ordinal of [0, 1, 2]) story.world.volumes.leave(ordinal, "static volume");
    loseCluster(story);
    expect(await refusal(story.update(restoring(PRODUCTION, snapshot)))).toMatch(
      /^ETCD_OLD_VOLUMES_FOUND.*restore\.discard.*--start-empty/s,
    );
    expect(story.applies).toEqual([]);
    const missing = restoring(PRODUCTION, "db-20200101T000000Z.db", { discard: true });
    expect(await refusal(story.update(missing))).toMatch(/there is no snapshot/);
    const origins = () => [0, 1, 2].map((ordinal) => story.world.volumes.originOf(`data-db-${ordinal}`));
    expect([origins(), story.invariants.broken]).toEqual([Array(3).fill("static volume"), []]);
    const config = restoring(PRODUCTION, snapshot, { discard: true });
    await story.update(config);
    // The world allows no deletion of a static volume without etcd's data.
    expect(story.invariants.broken.splice(0).filter((line) => !line.includes("static volume"))).toEqual([]);
    await story.expectSettled(config);
    expect(story.world.jobs.restored).toBe(snapshot);
  });

  test("starts empty on request, and the option does nothing afterwards", async () => {
    const { story } = await withSnapshot();
    loseCluster(story);
    forgetData(story);
    await story.update(PRODUCTION, { startsEmpty: true });
    await story.expectSettled(PRODUCTION);
    expect([story.world.jobs.restored, story.world.etcdUser?.name]).toEqual([undefined, "root"]);
    expect(await story.update(PRODUCTION, { startsEmpty: true })).toBe(false);
    expect(story.lines.join()).toContain("no empty cluster is started");
  });

  test("does not start empty while the config names a new snapshot", async () => {
    const { story, snapshot } = await withSnapshot();
    loseCluster(story);
    const run = story.update(restoring(PRODUCTION, snapshot), { startsEmpty: true });
    expect(await refusal(run)).toMatch(/^ETCD_DATA_LOST.*also asked to start an empty cluster/s);
  });
});

test("a new cluster with a snapshot in its props never runs without that data", async () => {
  const config = restoring(PLAIN, "db-20260101T030000Z.db");
  const story = new GitOpsStory(config);
  story.world.founding.matters = true;
  story.sync(renderLocked(story.source(config), true).objects);
  story.world.timeline.advance(60_000);
  expect(story.world.pods.some(({ ready }) => ready)).toBe(false);
  await story.finish(config);
  expect(story.world.jobs.restored).toBe("db-20260101T030000Z.db");
});

describe("a snapshot is never restored twice", () => {
  async function restored() {
    const { story, snapshot } = await withSnapshot();
    const config = restoring(PRODUCTION, snapshot);
    await story.finish(config);
    return { story, snapshot, config };
  }

  async function expectSkipped(story, config) {
    const { era } = story.world.data;
    await story.update(config);
    expect([story.world.data.era, story.applies.includes("stop the members")]).toEqual([era, false]);
  }

  test("by a reverted commit", async () => {
    const { story, config } = await restored();
    await story.finish(PRODUCTION);
    await expectSkipped(story, config);
    expect(story.warnings.join()).toContain("used before");
  });

  test("by a request that was still in the props when the cluster was lost", async () => {
    const { story, snapshot, config } = await restored();
    loseCluster(story);
    const message = await refusal(story.update(config));
    expect(message).toMatch(BOTH_CHOICES);
    const [, advised] = /write (\S+) to restore/.exec(message);
    await story.finish(restoring(PRODUCTION, advised));
    expect(story.world.jobs.restored).toBe(snapshot);
  });

  test("by a commit that is reverted after the cluster was lost", async () => {
    const { story, config } = await restored();
    await story.finish(PRODUCTION);
    const newer = takeSnapshot(story);
    loseCluster(story);
    expect(await refusal(story.update(config))).toMatch(BOTH_CHOICES);
    await story.finish(restoring(PRODUCTION, newer));
    await expectSkipped(story, config);
  });
});

describe.each(sampled(["kubectl", "argo"]))("killed at every step with %s", (pipeline) => {
  const cases = {
    "a restore": (_story, snapshot) => [restoring(PRODUCTION, snapshot), snapshot],
    "a recovery": (story) => {
      loseQuorum(story, 0);
      return [recovering(PRODUCTION, "db-0"), "data-db-0"];
    },
    "a rebuild": (story, snapshot) => {
      loseCluster(story);
      return [restoring(PRODUCTION, snapshot), snapshot];
    },
  };

  async function everywhere(live) {
    const changes = await killEverywhere(async (kill) => {
      const { story, snapshot } = await withSnapshot(PRODUCTION, { pipeline });
      await live(story, snapshot, () => story.disturb([kill])).catch((error) => {
        throw new Error(`${JSON.stringify(kill)}: ${error.stack}\n${[...story.lines, ...story.steps].join("\n")}`);
      });
      return story;
    }, GITOPS_STRIDE);
    expect(changes).toBeGreaterThan(15);
  }

  test.each(sampled(Object.entries(cases)))(
    "the next run finishes %s",
    (_name, prepare) =>
      everywhere(async (story, snapshot, disturb) => {
        const [config, origin] = prepare(story, snapshot);
        const { data, raft } = story.world;
        const begin = data.begin.bind(data);
        data.begin = (...args) => {
          if (data.era > 0 && raft.committed > 0)
            story.invariants.fail("data that clients have used is restored again");
          begin(...args);
        };
        disturb();
        await story.finish(config);
        expect(story.world.jobs.restored).toBe(origin);
      }),
    1_800_000,
  );

  test(
    "a reverted restore ends with a running cluster",
    () =>
      everywhere(async (story, snapshot, disturb) => {
        disturb();
        await story.finish(restoring(PRODUCTION, snapshot), PRODUCTION);
      }),
    1_800_000,
  );

  test(
    "the next run finishes an empty start",
    () =>
      everywhere(async (story, _snapshot, disturb) => {
        loseCluster(story);
        forgetData(story);
        disturb();
        await story.finish(PRODUCTION, PRODUCTION, { startsEmpty: true });
      }),
    1_800_000,
  );
});
