import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { run } from "../../../../commands/synth/command";
import { DEFAULT_VERSION, parseSpec } from "../../../../config";
import { readLock, writeLock } from "../../../../construct/lock-file";
import { captured } from "../captured";

const folder = mkdtempSync(join(tmpdir(), "synth-"));
const backup = { schedule: "@daily" };

function synth(config, ...args) {
  const keys = Object.entries(config).map(([key, value]) => [`etcd:${key}`, value]);
  const file = join(folder, "stack.yaml");
  writeFileSync(file, JSON.stringify({ config: Object.fromEntries(keys) }));
  return captured((streams) => run([file, ...args], streams));
}

async function objects(config, ...args) {
  const { code, out } = await synth(config, ...args);
  expect(code).toBe(0);
  return parseAllDocuments(out).map((document) => document.toJSON());
}

const restoring = (config) => objects(config, "--restore", "a.db");
const writers = (all) => all.filter(({ metadata }) => /-restore-\d$/.test(metadata.name));
const flag = (name) => (pod) => pod.spec.initContainers[1].args.find((arg) => arg.startsWith(`--${name}=`));

test.each(["StatefulSet", "PetSet"])("--stopped changes only the replicas of a %s", async (workload) => {
  const [running, stopped] = [await objects({ workload }), await objects({ workload }, "--stopped")];
  running.find(({ kind }) => kind === workload).spec.replicas = 0;
  expect(stopped).toEqual(running);
});

test("the members of one restore form one cluster, and those of the next another", async () => {
  const config = { backup, tls: { issuer: {} } };
  const [first, second] = [writers(await restoring(config)), writers(await restoring(config))];
  expect(first.map(flag("name"))).toEqual(["--name=etcd-0", "--name=etcd-1", "--name=etcd-2"]);
  const urls = [0, 1, 2].map((each) => `etcd-${each}=https://etcd-${each}.etcd-pods.etcd.svc.cluster.local:2380`);
  expect(new Set(first.map(flag("initial-cluster")))).toEqual(new Set([`--initial-cluster=${urls}`]));
  expect(new Set(first.map(flag("initial-cluster-token"))).size).toBe(1);
  expect(flag("initial-cluster-token")(second[0])).not.toBe(flag("initial-cluster-token")(first[0]));
});

test("the claims are those that the workload would make, and no pod writes to one beside a member", async () => {
  const config = { backup, storage: { class: "fast" } };
  const { spec } = (await objects(config)).find(({ kind }) => kind === "StatefulSet");
  const [template] = spec.volumeClaimTemplates;
  const all = await restoring(config);
  expect(all.find(({ metadata }) => metadata.name === "data-etcd-2")).toMatchObject({
    metadata: { labels: template.metadata.labels },
    spec: template.spec,
  });
  expect(writers(all)[2].spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution).toEqual([
    { topologyKey: "kubernetes.io/hostname", labelSelector: spec.selector },
  ]);
});

test("only the pod that reads a bucket gets its credentials", async () => {
  const all = await restoring({ backup: { ...backup, s3: { bucket: "bucket", secretName: "keys" } } });
  const holders = all.filter((object) => JSON.stringify(object).includes('"keys"'));
  expect(holders.map(({ metadata }) => metadata.name)).toEqual(["etcd-restore-source"]);
  expect(holders[0].spec.initContainers[0].command[2]).toContain('rclone copyto ":s3:bucket/etcd/etcd/a.db"');
});

test.each([
  [{ backup }, ["--restore", "a b.db"], "must be the name of a snapshot"],
  [{ backup }, ["--restore", ""], "must be the name of a snapshot"],
  [{ replicas: 3 }, ["--restore", "a.db"], "needs etcd:backup"],
  [{ backup }, ["--restore", "a.db", "-o", folder], "must not be committed"],
  [{ backup }, ["--restore", "a.db", "--stopped"], "--restore cannot be used with --stopped"],
  [{}, ["--stopped", "--new"], "--stopped cannot be used with --new"],
])("%j with %j is refused", async (config, args, text) => {
  expect(await synth(config, ...args)).toMatchObject({ code: 1, out: "", error: expect.stringContaining(text) });
});

test("the guide for GitOps writes into no folder of a clone's source", () => {
  const root = join(__dirname, "../../../..");
  const page = readFileSync(join(root, "docs/gitops.md"), "utf8");
  const folders = [...page.matchAll(/ -o (\S+)/g)].map(([, name]) => name);
  expect(folders).not.toEqual([]);
  expect(folders.filter((name) => existsSync(join(root, name, "index.ts")))).toEqual([]);
});

test("with a lock file, --restore and --stopped ignore changes that no update has made", async () => {
  const lock = join(folder, "etcd.lock.json");
  await objects({ backup }, "--lock", lock, "--new");
  const pending = { backup, tls: { issuer: {} }, replicas: 5, version: "3.6.14", workload: "PetSet" };
  const expectLocked = async () => {
    const pods = writers(await objects(pending, "--lock", lock, "--restore", "a.db"));
    expect(pods.map(flag("initial-advertise-peer-urls"))).toEqual(Array(3).fill(expect.stringContaining("=http://")));
    expect(pods[0].spec.initContainers[1].image).toContain(DEFAULT_VERSION);
  };
  await expectLocked();
  const stopped = await objects(pending, "--lock", lock, "--stopped");
  expect(stopped.find(({ kind }) => kind === "StatefulSet").spec.replicas).toBe(0);
  // An update has begun, but has not reached the workload yet.
  writeLock(lock, { ...readLock(lock), serial: 1, spec: parseSpec({ ...pending, workload: "StatefulSet" }).spec });
  await expectLocked();
});
