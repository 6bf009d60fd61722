import "../../../../simulation/world/quick";
import { type Config, during, foreignContent, Stack } from "../../../../simulation/world/data";
import type { Content } from "../../../../simulation/world/data/content";

const MIB = 1024 ** 2;
const GIVEN = "given.db";

async function withSnapshot(content: Partial<Content>, config: Partial<Config> = {}): Promise<Stack> {
  const stack = await Stack.running(config);
  stack.world.snapshots.files.set(GIVEN, foreignContent(content));
  return stack;
}

test.each<[string, Partial<Content>, Partial<Config>, RegExp]>([
  ["has a changed byte", { damaged: true }, {}, /its checksum is wrong/],
  ["is of a newer release", { storage: "3.7" }, { version: "3.6.17" }, /needs that release in etcd:version/],
  ["exceeds the quota", { size: 300 * MIB }, { settings: { quota: "256Mi" } }, /etcd:settings.quota.*Raise it/],
  ["fills the volume", { size: 1000 * MIB }, { storage: { size: "1Gi" } }, /etcd:storage.size.*Raise it/],
  ["exceeds the volume", { size: 1500 * MIB }, { storage: { size: "1Gi" } }, /no space left.*etcd:storage.size/],
])("a snapshot that %s touches no member, also when it is right later", async (_, content, config, message) => {
  const stack = await withSnapshot(content, config);
  const pods = stack.world.pods.map(({ uid }) => uid);
  expect((await stack.up({ restore: GIVEN })).error).toMatch(message);
  stack.world.snapshots.files.set(GIVEN, foreignContent());
  expect((await stack.succeed()).warnings.join()).toMatch(/update declined this value.*write given.db\/2/);
  expect(stack.world.pods.map(({ uid }) => uid)).toEqual(pods);
  await stack.verifyHealthy();
});

test("a snapshot of a full database comes back without its alarms and its history", async () => {
  const stack = await withSnapshot(
    { waste: 256 * MIB, alarms: ["NOSPACE", "CORRUPT"] },
    { settings: { quota: "256Mi" } },
  );
  await stack.succeed({ restore: GIVEN });
  expect(stack.world.snapshots.take()).toMatchObject({ waste: 0, alarms: [] });
  await stack.verifyHealthy();
});

test.each<[string, Partial<Content>, Partial<Config>, Partial<Config>]>([
  ["a newer release", { storage: "3.7" }, { version: "3.6.17" }, { version: "3.7.3" }],
  ["an older release", { storage: "3.6" }, { version: "3.7.3" }, { version: "3.6.17" }],
  ["a newer release, under TLS", { storage: "3.7" }, { version: "3.6.17", tls: true }, { version: "3.7.3" }],
  ["a larger quota", { size: 300 * MIB }, { settings: { quota: "256Mi" } }, { settings: { quota: "1Gi" } }],
  ["larger volumes", { size: 1500 * MIB }, { storage: { size: "1Gi" } }, { storage: { size: "8Gi" } }],
  ["more members", {}, {}, { replicas: 5 }],
  ["fewer members", {}, {}, { replicas: 1 }],
  ["TLS", {}, {}, { tls: true }],
  ["no TLS", {}, { tls: true }, { tls: false }],
])("one update restores and changes to %s", async (_, content, before, after) => {
  const stack = await withSnapshot(content, before);
  await stack.succeed({ restore: GIVEN, ...after });
  expect(stack.world.jobs.restored).toBe(GIVEN);
  await stack.verifyHealthy();
});

test.each(["3.5.36", "3.7.3"])("on etcd %s, each restore has higher revisions and a new identity", async (version) => {
  const stack = await Stack.running({ version, replicas: 1 });
  const { snapshots, data } = stack.world;
  const [monday, tuesday] = snapshots.ordinary;
  for (const restore of [tuesday, monday, `${monday}/again`]) {
    const seen = snapshots.take()!.revision;
    await stack.succeed({ restore });
    expect(data.base.revision).toBeGreaterThan(seen);
  }
  expect(new Set(data.clusterTokens).size).toBe(3);
  await stack.verifyHealthy();
});

describe("retention", () => {
  test("keeps the snapshot that is being restored, and deletes it afterwards", async () => {
    const stack = await Stack.running();
    const { snapshots } = stack.world;
    const [oldest] = snapshots.ordinary;
    stack.schedule(0);
    await during(stack, { restore: oldest }, "tried", () => stack.snapshot());
    expect(snapshots.ordinary).toContain(oldest);
    stack.snapshot();
    expect(snapshots.ordinary).not.toContain(oldest);
    await stack.verifyHealthy();
  });

  test("keeps the data from before a restore, and the printed line returns to it", async () => {
    const stack = await withSnapshot({});
    const writes = stack.world.raft.committed;
    const { notes } = await stack.succeed({ restore: GIVEN });
    for (let hour = 0; hour < 3; hour++) stack.snapshot();
    await stack.succeed({ restore: /set etcd:backup.restore.snapshot: (\S+)/.exec(notes.join("\n"))![1] });
    expect(stack.world.data.base.history[0]).toBeGreaterThanOrEqual(writes);
    await stack.verifyHealthy();
  });
});
