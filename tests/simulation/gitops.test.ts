import "./world/quick";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { parseSpec } from "../../config";
import { readLock } from "../../construct/lock-file";
import { renderLocked } from "../../construct/locked-cluster";
import { failureText } from "../../engine/driver";
import { killEverywhere, Scenario } from "./world";
import { BASE, GitOpsStory } from "./world/gitops";
import { GITOPS_STRIDE, sampled } from "./world/killed";
import { ANY_NAME } from "./world/specs";

// Each test runs several whole updates.
jest.setTimeout(120_000);

const issuer = (name, more) => ({ tls: { issuerRef: { name, kind: "Issuer" }, ...more } });
const [A, B] = [issuer("ca-a"), issuer("ca-b")];
const own = (generation, more) => ({
  tls: { issuer: { generation }, clients: [{ name: "orders", reloads: true }], ...more },
});
const given = {
  tls: {
    secrets: { server: "given-given-server", peer: "given-given-peer", client: "given-given-client" },
    ...ANY_NAME,
  },
};
const QUOTA = { settings: { quota: "1Gi" } };

const restarts = (story) => story.invariants.evictions.length;
const refusal = (run) => run.then(() => "it has succeeded", failureText);

/** From a cluster without TLS, because the simulated kubelet mounts CAs only from a trust bundle. */
async function running(config, settings) {
  const story = await GitOpsStory.running({}, settings);
  await story.update(config);
  return story;
}

describe.each(["kubectl", "argo"])("with %s", (pipeline) => {
  // A review that takes longer than any deadline of a step.
  const settings = { pipeline, reviewMs: 150_000 };

  test.each([
    ["TLS is added", {}, own(1), 6],
    ["TLS is removed", own(1), { acceptChanges: ["client/orders"] }, 6],
    ["the CA is rotated", own(1), own(2), 6],
    ["the certificates are rotated", A, issuer("ca-a", { rotate: "1" }), 0],
    ["the issuer changes", A, B, 6],
    ["given Secrets replace an issuer", A, given, 6],
    ["a setting changes", A, { ...A, ...QUOTA }, 3],
    ["etcd is upgraded", A, { ...A, version: "3.7.5" }, 3],
    ["members are added", A, { ...A, replicas: 5 }, 0],
    ["members are removed", { replicas: 5 }, {}, undefined],
    ["a member is replaced", A, { ...A, rollout: { replace: "db-1" } }, undefined],
    ["the volumes grow", {}, { storage: { size: "30Gi" } }, undefined],
    [
      "backups and peer Services are removed",
      { service: { stablePeers: true }, backup: { schedule: "@daily", s3: { bucket: "etcd" } } },
      {},
      0,
    ],
  ])("%s", async (_, from, to, count) => {
    const story = await running(from, { pipeline });
    Object.assign(story, settings);
    const before = restarts(story);
    await story.finish(to);
    if (count !== undefined) expect(restarts(story) - before).toBe(count);
  });
});

test.each([
  ["adding TLS", {}, A],
  ["another issuer", A, B],
  ["removing TLS", A, {}],
])("the plan for %s is that of pulumi preview", async (_, from, to) => {
  const specOf = (config) => parseSpec({ ...BASE, ...config }).spec;
  const stack = await Scenario.settled(specOf({}));
  await stack.once(specOf(from));
  const { notes } = (await stack.once(specOf(to))).preview;
  const story = await running(from);
  const [file, before] = [readFileSync(story.lock, "utf8"), restarts(story)];
  expect(await story.update(to, { isPreview: true })).toBe(true);
  // Which member leads differs between the two worlds.
  const plan = (lines) => {
    const text = lines.join("\n").replace(/db-\d/g, "db-N");
    return text.slice(text.indexOf("Plan:"), text.indexOf("Notes:"));
  };
  expect(plan(story.lines)).toContain("Steps:");
  expect(plan(story.lines)).toBe(plan(notes));
  expect([readFileSync(story.lock, "utf8"), restarts(story), story.applies]).toEqual([file, before, []]);
});

describe.each(
  sampled([
    ["adding TLS", {}, own(1), "kubectl"],
    ["a CA rotation", own(1), own(2), "argo"],
    ["removing TLS", A, {}, "kubectl"],
  ]),
)("killed during %s", (_, from, to, pipeline) => {
  test.each([
    ["finishes", to],
    ["goes back after a revert", from],
  ])(
    "the next run %s",
    async (_name, next) => {
      const changes = await killEverywhere(async (kill) => {
        const story = await running(from, { pipeline });
        story.disturb([kill]);
        await story.finish(to, next).catch((error) => {
          throw new Error(
            `${JSON.stringify(kill)}: ${error.stack}\n${story.lines.join("\n")}\n${story.steps.join("\n")}`,
          );
        });
        return story;
      }, GITOPS_STRIDE);
      expect(changes).toBeGreaterThan(15);
    },
    900_000,
  );
});

test("changed props alone change no object, and the user is told to run the command", async () => {
  const story = await running({});
  const [before, after] = [story.rendered({}), story.rendered(own(1))];
  expect(after.objects).toEqual(before.objects);
  expect(after.outputs.endpoints).toEqual(before.outputs.endpoints);
  expect(after.notices).toEqual([expect.objectContaining({ fix: expect.stringContaining("pulumi-etcd-update") })]);
});

test("a patch of one of our fields reaches every stage and restarts members once", async () => {
  const story = await running({});
  story.patch = (workload) => {
    const patched = structuredClone(workload);
    patched.spec.template.spec.terminationGracePeriodSeconds = 77;
    return patched;
  };
  story.sync(story.rendered().objects);
  story.world.timeline.advance(5000);
  await story.finish({});
  expect(restarts(story)).toBe(3);
  await story.finish(A);
  expect(story.world.pods.map(({ template }) => template.spec.terminationGracePeriodSeconds)).toEqual([77, 77, 77]);
  expect(JSON.stringify(readLock(story.lock))).not.toContain('Seconds":77');
});

test("a member that cannot start gets the previous template without the patch being applied twice", async () => {
  const patch = (workload) => {
    const patched = structuredClone(workload);
    patched.spec.template.spec.containers[0].env.push({ name: "PATCHED", value: "1" });
    return patched;
  };
  const story = await running({}, { patch });
  expect(await refusal(story.update({ extraArgs: { "snapshot-count": "13" } }))).toMatch(/^ETCD_MEMBER_NOT_READY/);
  expect(JSON.stringify(story.world.workload.object).match(/PATCHED|snapshot-count=13/g)).toEqual(["PATCHED"]);
  await story.finish({});
});

test("a stage that the pipeline rejects does not hold up the reverted config", async () => {
  const story = await running({});
  story.rejects = () => JSON.stringify(readLock(story.lock).objects).includes("quota-backend-bytes=1073741824");
  expect(await refusal(story.update(QUOTA))).toMatch(/^ETCD_NOT_APPLIED/);
  await story.finish({});
  expect(restarts(story)).toBe(0);
});

test("a revert deletes the Secrets that unfinished updates have added", async () => {
  const story = await running(A);
  story.rejects = (change) => change === "finish the update";
  for (const name of ["orders", "billing"]) {
    const config = {
      ...issuer("ca-a", { clients: [{ name }] }),
      backup: { schedule: "@daily", s3: { bucket: "etcd" } },
    };
    expect(await refusal(story.update(config))).toMatch(/^ETCD_NOT_APPLIED/);
  }
  expect([...story.world.certManager.secrets.keys()].join()).toMatch(/orders.*billing/);
  story.rejects = () => false;
  await story.finish(A);
});

test("after --timeout, the next run continues", async () => {
  const story = await running({}, { pipeline: "argo" });
  story.reviewMs = 600_000;
  expect(await refusal(story.update(QUOTA, { timeoutMs: 60_000 }))).toMatch(
    /^ETCD_NOT_APPLIED: waited 6\d s for .*StatefulSet db/,
  );
  await story.finish(QUOTA);
});

describe("a lock file that cannot be used is an error before any write, and --write-lock repairs it", () => {
  const conflict = (old, now) => `<<<<<<< HEAD\n${now}=======\n${old}>>>>>>> other\n`;
  test.each([
    ["missing", () => undefined, /does not exist/],
    ["stale", (old) => old, /is out of date/],
    ["in conflict", conflict, /has a merge conflict/],
    ["edited", (_, now) => now.replace('"replicas": 3', '"replicas": 1'), /was edited or merged/],
    ["cut short", (_, now) => now.slice(0, 500), /is not valid JSON/],
  ])("%s", async (_, damage, message) => {
    const story = await running({});
    const old = readFileSync(story.lock, "utf8");
    await story.update(A);
    const [good, before] = [readFileSync(story.lock, "utf8"), restarts(story)];
    const text = damage(old, good);
    if (text === undefined) rmSync(story.lock);
    else writeFileSync(story.lock, text);
    const record = story.world.configMaps.get("db-lock");
    await expect(story.update(A)).rejects.toThrow(message);
    await expect(story.update(A)).rejects.toThrow("--write-lock");
    expect(story.world.configMaps.get("db-lock")).toBe(record);
    await story.update(A, { writesLock: true });
    expect([readFileSync(story.lock, "utf8"), restarts(story)]).toEqual([good, before]);
    await story.expectSettled(A);
  });

  test("also after the pipeline has applied a revert of the file", async () => {
    const story = await running({});
    const old = readFileSync(story.lock, "utf8");
    await story.update(A);
    writeFileSync(story.lock, old);
    story.sync(story.rendered({}).objects);
    await expect(story.update({})).rejects.toThrow("is out of date");
    story.invariants.broken.length = 0;
    await story.update({}, { writesLock: true });
    expect(story.invariants.broken.filter((line) => !line.includes("template"))).toEqual([]);
    story.invariants.broken.length = 0;
    await story.expectSettled({});
  });

  test("but it leaves the file of another cluster alone", async () => {
    const [story, other] = [await running({}), await running({})];
    writeFileSync(story.lock, readFileSync(other.lock));
    await expect(story.update({}, { writesLock: true })).rejects.toThrow(
      /belongs to a different cluster.*delete the file/,
    );
    rmSync(story.lock);
    await story.update({}, { writesLock: true });
    await story.expectSettled({});
  });
});

test.each([
  [{ tls: { ca: {} } }, "etcd:tls.ca"],
  [{ namespace: "other" }, "etcd:namespace"],
  [issuer("unknown"), "etcd:tls.issuerRef"],
])("%j is refused before any write", async (config, key) => {
  const story = await running({});
  const before = [readFileSync(story.lock, "utf8"), new Map(story.world.configMaps)];
  expect(await refusal(story.update(config))).toContain(key);
  expect([readFileSync(story.lock, "utf8"), story.world.configMaps]).toEqual(before);
});

test("the steps for users are listed in the plan, apart from the progress", async () => {
  const story = await running(own(1));
  const data = { username: btoa("root"), password: btoa("hush") };
  story.world.secrets.set("admin", { kind: "Secret", type: "kubernetes.io/basic-auth", metadata: {}, data });
  await story.update({ ...own(1), auth: { enabled: true, secretName: "admin" } });
  const [plan] = story.lines.join("\n").split("\nUpdating:");
  expect(plan).toMatch(/^Steps for users:(\n {2}.*)*\n {2}users: turn authentication on/m);
  expect(story.lines).toContain("Updating:");
});

test("a CA rotation can be paused", async () => {
  const story = await running(own(1));
  await story.finish(own(2, { pauseCAChange: true }));
  await story.update(own(2, { pauseCAChange: true }), { isPreview: true });
  expect(story.lines.join("\n")).toContain("has loaded ca.crt of the ConfigMap in trustBundleName");
  expect([...story.kept.keys()]).toEqual(expect.arrayContaining(["Issuer db-issuer-ca-1", "Issuer db-issuer-ca-2"]));
  await story.finish(own(2));
  expect([...story.kept.keys()]).not.toContain("Issuer db-issuer-ca-1");
});

test("the first update closes the bootstrap settings, although `new` is still set", async () => {
  const story = new GitOpsStory({});
  story.sync(renderLocked(story.source({}), true).objects);
  story.world.timeline.advance(60_000);
  await story.finish({});
  expect(restarts(story)).toBe(0);
});

test("a new cluster keeps the quota of its small volumes when its lock file is lost, and when they grow", async () => {
  const story = new GitOpsStory({});
  const small = { storage: { size: "1Gi" } };
  story.sync(renderLocked(story.source(small), true).objects);
  story.world.timeline.advance(60_000);
  const { quota } = readLock(story.lock).spec.settings;
  rmSync(story.lock);
  await story.update(small, { writesLock: true });
  await story.finish({ storage: { size: "30Gi" } });
  expect([readLock(story.lock).spec.settings.quota, restarts(story)]).toEqual([expect.stringMatching(quota), 0]);
});

describe("a cluster of a released app", () => {
  test.each([[{}], [A], [{ storage: { size: "1Gi" } }]])(
    "moves to a lock file without a restart: %j",
    async (config) => {
      const story = GitOpsStory.released(config);
      await story.update(config, { writesLock: true });
      await story.expectSettled(config);
      expect(restarts(story)).toBe(0);
    },
  );

  test("keeps its version of etcd, although the config names none", async () => {
    const story = GitOpsStory.released({});
    await story.update({ version: undefined }, { writesLock: true });
    expect([readLock(story.lock).spec.version, restarts(story)]).toEqual(["3.7.3", 0]);
    expect(await story.update({ version: undefined })).toBe(false);
  });

  test.each([
    ["without TLS", {}, "1h"],
    ["with tls.issuer", own(1), 0],
    ["with tls.issuerRef", A, "8h"],
  ])(
    "%s and with the first defaults moves when a retention is set, and rotates its CA",
    async (_, config, retention) => {
      const story = GitOpsStory.released(config, { hadFirstDefaults: true });
      expect(await refusal(story.update(config, { writesLock: true }))).toContain(
        "autoCompaction.retention: is not set",
      );
      expect(restarts(story)).toBe(0);
      const settings = { autoCompaction: { retention } };
      await story.finish({ ...config, settings }, undefined, { writesLock: true });
      expect(restarts(story)).toBe(3);
      await story.finish({ ...own(2), settings });
    },
  );

  test("is not locked to another config than it runs", async () => {
    const story = GitOpsStory.released({});
    await expect(story.update(A, { writesLock: true })).rejects.toThrow("was not rendered from this config");
    await story.update({}, { writesLock: true });
    await story.finish(A);
  });

  /** As a node upgrade does. */
  function applyAndEvict(story, config, count) {
    story.sync(story.unlocked(config));
    story.world.timeline.advance(30_000);
    for (const pod of story.world.pods.toReversed().slice(0, count)) {
      story.world.deletePod(pod);
      story.world.timeline.advance(60_000);
    }
  }

  /** The damage was done before the command ran, and lasts until its first steps. */
  async function expectRepair(story, config) {
    await story.update(config, { writesLock: true });
    expect(story.invariants.broken.filter((line) => /acknowledged|lost/.test(line))).toEqual([]);
    story.invariants.broken.length = 0;
    await story.expectSettled(config);
  }

  const evictions = [0, 1, 2, 3];
  describe.each([
    ["with `ca`", A, B],
    ["with tls.issuer", own(1), own(2)],
  ])("%s", (_, first, second) => {
    test.each(evictions)("is repaired after TLS was added too early, and %i pods were evicted", async (count) => {
      const story = GitOpsStory.released({});
      applyAndEvict(story, first, count);
      await expectRepair(story, first);
    });

    test.each(evictions)("is repaired after TLS was removed too early, and %i pods were evicted", async (count) => {
      const story = GitOpsStory.released(first);
      applyAndEvict(story, {}, count);
      await expect(story.update({}, { writesLock: true })).rejects.toThrow("Put etcd:tls back as it was");
      await expectRepair(story, first);
      await story.finish({ acceptChanges: ["client/orders"] });
    });

    test.each(evictions)("is repaired after the CA was changed too early, and %i pods were evicted", async (count) => {
      const story = GitOpsStory.released(first);
      story.world.timeline.advance(2 * 3_600_000);
      story.world.certManager.issuersTime = story.world.now();
      // Without pruning, the previous issuer would stay, because no lock has it.
      Object.assign(story, { issuer: "ca-b", pipeline: "argo" });
      applyAndEvict(story, second, count);
      await expectRepair(story, second);
    });
  });

  test("with tls.issuer, the members restart once to mount the trust bundle", async () => {
    const story = GitOpsStory.released(own(1));
    await story.update(own(1), { writesLock: true });
    await story.expectSettled(own(1));
    expect(restarts(story)).toBe(3);
  });
});
