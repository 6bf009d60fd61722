import { describeOnCluster, eventually, onScenario, type Scenario } from "./harness";
import { environment } from "./harness/cluster/environment";
import { etcdctl } from "./harness/load/etcdctl";
import { SNAPSHOT_MS, takeSnapshot } from "./harness/operations/snapshots";

const withoutRclone = () => (environment().rcloneImage ? undefined : "the cluster has no image with rclone");

describeOnCluster("snapshots in a storage with a private CA", describeStorage, withoutRclone);

function describeStorage() {
  const { step, current } = onScenario({ name: "storage", replicas: 1, issuerKind: "Issuer" }, startStorage);

  step(
    "a snapshot goes to a bucket of a named provider, and comes back through a remote of rclone",
    async () => {
      const scenario = current();
      const { stack } = scenario;
      await stack.set({
        "etcd:backup.schedule": "0 0 1 1 *",
        "etcd:backup.image": environment().rcloneImage!,
        "etcd:backup.s3.bucket": "backups",
        "etcd:backup.s3.prefix": "db",
        "etcd:backup.s3.endpoint": "https://s3:9000",
        "etcd:backup.s3.secretName": "s3",
        "etcd:backup.s3.provider": "Rclone",
        "etcd:backup.s3.ca.secret.name": "s3-tls",
      });
      await stack.up({ skipPreview: true });
      await etcdctl(scenario, "http", "put", "order", "paid");
      await takeSnapshot(scenario, "first");
      await etcdctl(scenario, "http", "put", "order", "lost");
      await stack.unset("etcd:backup.s3");
      await stack.set({
        "etcd:backup.remote.path": "storage:backups/db",
        "etcd:backup.remote.secretName": "rclone",
        "etcd:backup.remote.ca.secret.name": "s3-tls",
        "etcd:backup.restore.snapshot": "missing.db",
      });
      const [snapshot] = /etcd-\d{8}T\d{6}Z-\w{8}\.db/.exec(await stack.upRefused({ skipPreview: true }))!;
      await stack.set({ "etcd:backup.restore.snapshot": snapshot });
      expect((await stack.up({ skipPreview: true })).stdout).toContain("-before-restore.db");
      expect(await etcdctl(scenario, "http", "get", "order", "--print-value-only")).toBe("paid\n");
    },
    2 * SNAPSHOT_MS,
  );
}

const CONF = `[storage]
type = s3
provider = Rclone
endpoint = https://s3:9000
access_key_id = backup-writer
secret_access_key = correct-horse
`;

async function startStorage({ kube, namespace, issuerName, environment: { rcloneImage } }: Scenario): Promise<void> {
  const labels = { app: "s3" };
  const apply = (kind: string, name: string, fields: object, apiVersion = "v1") =>
    kube.apply({ apiVersion, kind, metadata: { name, namespace, labels }, ...fields });
  await apply("Secret", "s3", {
    stringData: { AWS_ACCESS_KEY_ID: "backup-writer", AWS_SECRET_ACCESS_KEY: "correct-horse" },
  });
  await apply("Secret", "rclone", { stringData: { "rclone.conf": CONF } });
  const certificate = { secretName: "s3-tls", dnsNames: ["s3"], issuerRef: { name: issuerName } };
  await apply("Certificate", "s3", { spec: certificate }, "cert-manager.io/v1");
  await apply("Service", "s3", { spec: { selector: labels, ports: [{ port: 9000 }] } });
  const serve =
    "rclone serve s3 --config /dev/null --addr :9000 --auth-key backup-writer,correct-horse --cert /tls/tls.crt --key /tls/tls.key";
  const container = {
    name: "s3",
    image: rcloneImage,
    command: ["/bin/sh", "-c", `mkdir -p /data/backups; exec ${serve} /data`],
    volumeMounts: [{ name: "tls", mountPath: "/tls" }],
  };
  await apply("Pod", "s3", {
    spec: { containers: [container], volumes: [{ name: "tls", secret: { secretName: "s3-tls" } }] },
  });
  await eventually("the storage to run", SNAPSHOT_MS, async () => {
    const { status } = (await kube.get("v1", "Pod", "s3", namespace))!;
    return (status as { phase?: string }).phase === "Running";
  });
}
