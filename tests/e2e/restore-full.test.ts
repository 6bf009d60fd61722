import { CLUSTER, describeOnCluster, eventually, onScenario, type Scenario } from "./harness";
import { environment } from "./harness/cluster/environment";
import { etcdctl } from "./harness/load/etcdctl";
import { RESTORED, restoredPlace, SNAPSHOT_MS, secondStack, takeSnapshot } from "./harness/operations/snapshots";
import type { PulumiStack } from "./harness/program/pulumi";
import { plannedRecord } from "./harness/program/step-log";

const UPDATE_MS = 10 * 60_000;
const BUCKET = "etcd";
const ACCESS = { AWS_ACCESS_KEY_ID: "saver", AWS_SECRET_ACCESS_KEY: "only-in-this-test" };

/** The snapshot does not exist: the error names those that do. */
const MISSING = "etcd-20000101T000000Z.db";

function withoutBucket(): string | undefined {
  const { image, rcloneImage } = environment();
  return image?.startsWith("localhost/") && !rcloneImage ? "the cluster has no image with rclone" : undefined;
}

describeOnCluster("snapshots in a bucket, and a new cluster from one of them", describeRestores, withoutBucket);

function describeRestores() {
  const { step, current } = onScenario({ name: "restore", replicas: 1, issuerKind: "Issuer" }, async (scenario) => {
    await startStorage(scenario);
    await scenario.addTls();
    await scenario.stack.set(backupSettings());
  });
  let second: PulumiStack | undefined;
  let saved = "";

  afterAll(() => second?.remove(), 120_000);

  step("created with TLS", () => current().stack.up({ skipPreview: true }));

  step(
    "a snapshot that does not exist stops no member, and the error names the one in the bucket",
    async () => {
      const scenario = current();
      await etcdctl(scenario, "https", "put", "order/1", "paid");
      await takeSnapshot(scenario, "first");
      await etcdctl(scenario, "https", "put", "order/1", "lost");
      const before = await uidsOf(scenario);
      await scenario.stack.set({ "etcd:backup.restore.snapshot": MISSING });
      const printed = await scenario.stack.upRefused();
      expect(printed).toContain(`there is no snapshot ${MISSING}`);
      const found = printed.match(/etcd-(?!2000)\d{8}T\d{6}Z-[0-9a-f]{8}\.db/g) ?? [];
      expect(new Set(found).size).toBe(1);
      saved = found[0]!;
      expect(await uidsOf(scenario)).toEqual(before);
    },
    UPDATE_MS,
  );

  step(
    "a new cluster of three begins with the data of the snapshot",
    async () => {
      const scenario = current();
      second = await secondStack(scenario, {
        "etcd:replicas": "3",
        ...backupSettings(),
        ...bucketSettings("etcd:backup.restore.from.s3"),
        "etcd:backup.restore.from.s3.prefix": `${scenario.namespace}/${CLUSTER}`,
        "etcd:backup.restore.snapshot": saved,
      });
      expect(plannedRecord(await second.preview())).toContain(`restore: verify the snapshot ${saved}`);
      const { stdout } = await second.up({ skipPreview: true });
      expect(stdout).toMatch(/step 1\/\d, restore: verify/);
      expect(stdout).toContain(`${RESTORED}-2 step 6/6, add members: promote`);
      expect(await valueIn(restoredPlace(scenario, 3))).toBe("paid\n");
      const { members } = await second.outputs<{ members: { name: string }[] }>();
      expect(members.map(({ name }) => name)).toEqual([0, 1, 2].map((ordinal) => `${RESTORED}-${ordinal}`));
      await second.preview({ expectNoChanges: true });
    },
    UPDATE_MS,
  );
}

function valueIn(place: Parameters<typeof etcdctl>[0]): Promise<string> {
  return etcdctl(place, "https", "get", "order/1", "--print-value-only");
}

async function uidsOf(scenario: Scenario): Promise<string[]> {
  return (await scenario.pods()).map(({ uid }) => uid).sort();
}

function bucketSettings(key: string): Record<string, string> {
  return { [`${key}.bucket`]: BUCKET, [`${key}.endpoint`]: "http://s3:9000", [`${key}.secretName`]: "s3" };
}

function backupSettings(): Record<string, string> {
  const { rcloneImage } = environment();
  return {
    // Not before somebody asks for it.
    "etcd:backup.schedule": "0 0 1 1 *",
    "etcd:backup.retention.age": "24h",
    ...bucketSettings("etcd:backup.s3"),
    ...(rcloneImage && { "etcd:backup.image": rcloneImage }),
  };
}

/** Storage with the API of S3, in the cluster's namespace. */
async function startStorage({ kube, namespace, environment: { rcloneImage } }: Scenario): Promise<void> {
  const labels = { app: "s3" };
  const key = `${ACCESS.AWS_ACCESS_KEY_ID},${ACCESS.AWS_SECRET_ACCESS_KEY}`;
  const container = {
    name: "s3",
    image: rcloneImage ?? "docker.io/rclone/rclone:1.76.0",
    command: ["/bin/sh", "-c", `mkdir /data/${BUCKET}; exec rclone serve s3 --addr :9000 --auth-key ${key} /data`],
    env: [{ name: "RCLONE_CONFIG", value: "/dev/null" }],
    volumeMounts: [{ name: "data", mountPath: "/data" }],
    readinessProbe: { tcpSocket: { port: 9000 }, periodSeconds: 1 },
  };
  const metadata = (name: string) => ({ name, namespace, labels });
  await kube.apply({ apiVersion: "v1", kind: "Secret", metadata: metadata("s3"), stringData: ACCESS });
  await kube.apply({
    apiVersion: "v1",
    kind: "Service",
    metadata: metadata("s3"),
    spec: { selector: labels, ports: [{ port: 9000 }] },
  });
  await kube.apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata: metadata("s3"),
    spec: { containers: [container], volumes: [{ name: "data", emptyDir: {} }] },
  });
  await eventually("the storage to be ready", SNAPSHOT_MS, async () => {
    const { status } = (await kube.get("v1", "Pod", "s3", namespace)) as { status?: { conditions?: Condition[] } };
    return status?.conditions?.some(({ type, status: is }) => type === "Ready" && is === "True");
  });
}

interface Condition {
  type: string;
  status: string;
}
