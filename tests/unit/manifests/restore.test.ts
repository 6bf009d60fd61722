import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseSpec } from "../../../config";
import { renderTrialJob, renderWriteJob, type TrialSource } from "../../../manifests";

// biome-ignore lint/suspicious/noExplicitAny: the tests read rendered JSON of many shapes
type Json = any;

const SNAPSHOT = "db-20260101T030000Z.db";
const inVolume = { snapshot: SNAPSHOT, place: { claim: "other-backups", image: "shell" } };
const specOf = (raw: object) => parseSpec({ name: "db", namespace: "orders", ...raw }).spec;

function trialOf(from: TrialSource, raw = {}): Json {
  const job: Json = renderTrialJob(specOf(raw), { id: "1", from, into: "db-recovery", clientCa: "PEM" });
  return job.spec.template.spec;
}

test.each(["3.5.36", "3.7.3"])("etcd %s gets a new identity, a higher revision, and one member", (version) => {
  const task = { id: "uid", from: "db-recovery", into: "data-db-0", scheme: "https", bump: "1000000007" } as const;
  const { containers, volumes } = (renderWriteJob(specOf({ version }), task) as Json).spec.template.spec;
  const url = "https://db-0.db-pods.orders.svc.cluster.local:2380";
  expect(containers[0].args).toEqual([
    "snapshot",
    "restore",
    "/source/data/member/snap/db",
    "--skip-hash-check",
    "--data-dir=/var/lib/etcd/data",
    "--name=db-0",
    `--initial-cluster=db-0=${url}`,
    `--initial-advertise-peer-urls=${url}`,
    "--initial-cluster-token=orders/db/uid",
    "--bump-revision=1000000007",
    "--mark-compacted",
  ]);
  expect(volumes).toEqual([
    { name: "source", persistentVolumeClaim: { claimName: "db-recovery" } },
    { name: "data", persistentVolumeClaim: { claimName: "data-db-0" } },
  ]);
});

test("a trial compares the checksum, cannot write to its source, and listens only in its pod", () => {
  const { initContainers, containers } = trialOf(inVolume);
  expect(initContainers[1].args.slice(2, 4)).toEqual([`/source/${SNAPSHOT}`, "--data-dir=/var/lib/etcd/data"]);
  const mounts = [...initContainers, ...containers].flatMap(({ volumeMounts }) => volumeMounts);
  expect(mounts.filter(({ name }) => name === "source").map(({ readOnly }) => readOnly)).toEqual([true, true]);
  const urls = containers[0].args.filter((flag: string) => flag.startsWith("--listen"));
  expect(urls).toEqual(Array(3).fill(expect.stringMatching(/\/\/(127.0.0.1|localhost):\d+$/)));
});

test("a trial runs where members may, also next to one", () => {
  const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [] };
  const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: "zone" }] };
  expect(trialOf(inVolume, { pod: { affinity: { nodeAffinity, podAntiAffinity } } }).affinity).toEqual({
    nodeAffinity,
  });
});

test("the bucket of another cluster is read with its own identity", () => {
  const access = {
    endpoint: "https://s3.example.org",
    region: "north",
    secretName: "read",
    serviceAccountName: "reader",
  };
  const from = { s3: { bucket: "production", prefix: "shop/db", ...access } };
  const raw = { backup: { schedule: "@daily", restore: { snapshot: SNAPSHOT, from } } };
  const pod = trialOf({ snapshot: SNAPSHOT, place: specOf(raw).backup!.restore!.from! }, raw);
  const [{ command, image, env, envFrom }] = pod.initContainers;
  expect(command[2]).toContain(`rclone copyto ":s3:production/shop/db/${SNAPSHOT}" ./${SNAPSHOT}`);
  expect(env).toContainEqual({ name: "RCLONE_S3_ENDPOINT", value: access.endpoint });
  expect(env).toContainEqual({ name: "RCLONE_S3_REGION", value: "north" });
  expect(envFrom).toEqual([{ secretRef: { name: "read" } }]);
  expect([image, pod.serviceAccountName]).toEqual([expect.stringContaining("rclone"), "reader"]);
});

test.each([
  [{ s3: { bucket: "production", provider: "GCS" } }, "RCLONE_S3_PROVIDER", "GCS"],
  [{ remote: { path: "vault:", secretName: "read" } }, "RCLONE_CONFIG", "/etc/rclone/rclone.conf"],
])("only the container that fetches from %j gets its settings and its CA", (from, name, value) => {
  const [[kind, storage]] = Object.entries(from);
  const ca = { secret: { name: "storage", key: "root.pem" } };
  const raw = { backup: { schedule: "@daily", restore: { snapshot: SNAPSHOT, from: { [kind]: { ...storage, ca } } } } };
  const { initContainers, volumes } = trialOf({ snapshot: SNAPSHOT, place: specOf(raw).backup!.restore!.from! }, raw);
  expect(initContainers[0].env).toContainEqual({ name, value });
  const items = [{ key: "root.pem", path: "ca.crt" }];
  expect(volumes).toContainEqual({ name: "storage-ca", secret: { secretName: "storage", items } });
  const mounting = initContainers.filter(({ volumeMounts }) => JSON.stringify(volumeMounts).includes("storage-ca"));
  expect(mounting.map((each) => each.name)).toEqual(["fetch"]);
});

test("an error names the newest snapshots", () => {
  const folder = mkdtempSync(join(tmpdir(), "snapshots-"));
  const { command } = trialOf(inVolume).initContainers[0];
  const run = () => execFileSync(command[0], command.slice(1), { cwd: folder, stdio: "pipe" });
  for (const day of [1, 2]) writeFileSync(join(folder, `db-2026020${day}T030000Z.db`), "");
  writeFileSync(join(folder, "notes"), "");
  let said = "";
  try {
    run();
  } catch (error) {
    said = String((error as { stdout: Buffer }).stdout);
  }
  expect(said).toBe(
    `there is no snapshot ${SNAPSHOT}. The newest ones: db-20260202T030000Z.db db-20260201T030000Z.db \n`,
  );
  writeFileSync(join(folder, SNAPSHOT), "");
  run();
  expect(readdirSync(folder)).toHaveLength(4);
});

test("the data of a member is read without a shell, on the node that has its volume", () => {
  const { initContainers, affinity } = trialOf({ claim: "data-db-2", node: "node-7" });
  expect(initContainers.map(({ command }: Json) => command[0])).toEqual(Array(2).fill("/usr/local/bin/etcdutl"));
  expect(affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms).toEqual([
    { matchFields: [{ key: "metadata.name", operator: "In", values: ["node-7"] }] },
  ]);
});
