import { describeOnCluster, onScenario } from "./harness";
import { environment } from "./harness/cluster/environment";
import { startStorage, withoutRclone } from "./harness/cluster/storage";
import { etcdctl } from "./harness/load/etcdctl";
import { SNAPSHOT_MS, takeSnapshot } from "./harness/operations/snapshots";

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
