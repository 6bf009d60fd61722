import { CLUSTER, describeCreation, describeOnCluster, eventually, onScenario, type Scenario } from "./harness";
import { environment } from "./harness/cluster/environment";
import { withoutShell } from "./harness/cluster/run-pod";
import { etcdctl } from "./harness/load/etcdctl";
import {
  cronJobOf,
  RESTORED,
  restoredPlace,
  SNAPSHOT_MS,
  secondStack,
  snapshotsOf,
  takeSnapshot,
} from "./harness/operations/snapshots";
import type { PulumiStack } from "./harness/program/pulumi";

const CLAIM = `${CLUSTER}-backups`;
const UPDATE_MS = 15 * 60_000;

describeOnCluster("snapshots of a cluster with TLS, and a new cluster from one of them", describeBackups, withoutShell);

function describeBackups() {
  const { step, current } = onScenario({ name: "backup", replicas: 1, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.addTls();
    await scenario.stack.set({
      // Not before somebody asks for it.
      "etcd:backup.schedule": "0 0 1 1 *",
      "etcd:backup.retention.count": "2",
      "etcd:backup.volume.size": "256Mi",
      ...(environment().shellImage && { "etcd:backup.image": environment().shellImage! }),
    });
  });
  let restored: PulumiStack | undefined;
  let saved = "";

  afterAll(() => restored?.remove(), 120_000);

  describeCreation("created with TLS and a CronJob", step, current, "https");

  step(
    "a snapshot that somebody asks for is verified, and has the data",
    async () => {
      await etcdctl(current(), "https", "put", "order/1", "paid");
      await takeSnapshot(current(), "first");
      const files = await snapshotsOf(current());
      expect(files).toEqual([expect.stringMatching(/^etcd-\d{8}T\d{6}Z\.db$/)]);
      saved = files[0]!;
      // Not in the snapshot.
      await etcdctl(current(), "https", "del", "order/1");
    },
    SNAPSHOT_MS,
  );

  step(
    "a new cluster of one member starts with the data of the first snapshot, and grows to three",
    async () => {
      restored = await restore(current(), saved);
      await restored.up();
      const place = restoredPlace(current(), 1);
      expect(await etcdctl(place, "https", "get", "order/1", "--print-value-only")).toBe("paid\n");
      await restored.unset("etcd:pod");
      await restored.up();
      await restored.set({ "etcd:replicas": "3" });
      await restored.up();
      const all = restoredPlace(current(), 3);
      expect(await etcdctl(all, "https", "get", "order/1", "--print-value-only")).toBe("paid\n");
      expect((await etcdctl(all, "https", "endpoint", "health")).length).toBeGreaterThan(0);
      await restored.preview({ expectNoChanges: true });
      await restored.destroy();
    },
    UPDATE_MS,
  );

  step(
    "a new CA begins with a snapshot, scheduled ones follow it, and only the newest stay",
    async () => {
      const { stack } = current();
      await stack.set({ "etcd:backup.schedule": "* * * * *" });
      const issuer = await current().clusterIssuer("other");
      const ref = { "etcd:tls.issuerRef.kind": "ClusterIssuer", "etcd:tls.issuerRef.name": issuer };
      const before = await uidsOf(current());
      await stack.set({ ...ref, "etcd:backup.before": "true" });
      expect((await stack.preview()).stdout).toContain("take a snapshot before the first restart");
      await stack.up();
      const first = await current().kube.get("batch/v1", "Job", `${CLUSTER}-before`, current().namespace);
      expect(first).toMatchObject({ status: { succeeded: 1 } });
      expect(await uidsOf(current())).not.toEqual(before);
      const began = Date.now();
      await eventually("a scheduled snapshot", SNAPSHOT_MS, async () => (await lastSuccess(current())) > began);
      await stack.set({ "etcd:backup.schedule": "0 0 1 1 *" });
      await stack.up();
      await eventually("running snapshots to end", SNAPSHOT_MS, async () => {
        const { status } = (await cronJobOf(current())) as { status?: { active?: unknown[] } };
        return (status?.active ?? []).length === 0;
      });
      const files = await snapshotsOf(current());
      expect(files.length).toBeLessThanOrEqual(2);
      expect(files.every((file) => file.endsWith(".db"))).toBe(true);
    },
    UPDATE_MS,
  );

  step(
    "changes of the schedule restart no member, and a refresh puts out the last snapshot",
    async () => {
      const { stack } = current();
      const before = await uidsOf(current());
      await stack.set({ "etcd:backup.schedule": "0 3 1 1 *" });
      await stack.up();
      expect(await uidsOf(current())).toEqual(before);
      await stack.refresh();
      const { lastBackup } = await stack.outputs<{ lastBackup: string }>();
      expect(Date.parse(lastBackup)).toBe(await lastSuccess(current()));
      await stack.preview({ expectNoChanges: true });
    },
    UPDATE_MS,
  );
}

/** In milliseconds since 1970; 0 if no snapshot has succeeded. */
async function lastSuccess(scenario: Scenario): Promise<number> {
  const { status } = (await cronJobOf(scenario)) as { status?: { lastSuccessfulTime?: string } };
  return Date.parse(status?.lastSuccessfulTime ?? "1970-01-01T00:00:00Z");
}

async function uidsOf(scenario: Scenario): Promise<string[]> {
  return (await scenario.pods()).map(({ uid }) => uid).sort();
}

/** A stack whose first member gets the data of a snapshot from an init container, as earlier releases advised. */
async function restore(scenario: Scenario, file: string): Promise<PulumiStack> {
  const { namespace } = scenario;
  const host = `${RESTORED}-0.${RESTORED}-pods.${namespace}.svc.${scenario.environment.clusterDomain}`;
  const image = scenario.environment.image ?? "quay.io/coreos/etcd:v3.7.5";
  const flags = [
    "--data-dir=/var/lib/etcd/data",
    `--name=${RESTORED}-0`,
    `--initial-cluster=${RESTORED}-0=https://${host}:2380`,
    `--initial-advertise-peer-urls=https://${host}:2380`,
    `--initial-cluster-token=${namespace}/${RESTORED}`,
    "--bump-revision=1000000000",
    "--mark-compacted",
  ];
  const container = {
    name: "restore",
    image,
    command: ["/usr/local/bin/etcdutl", "snapshot", "restore", `/snapshots/${file}`, ...flags],
    volumeMounts: [
      { name: "data", mountPath: "/var/lib/etcd" },
      { name: "snapshots", mountPath: "/snapshots", readOnly: true },
    ],
  };
  const pod = {
    volumes: [{ name: "snapshots", persistentVolumeClaim: { claimName: CLAIM } }],
    initContainers: [container],
  };
  return secondStack(scenario, { "etcd:replicas": "1", "etcd:pod": JSON.stringify(pod) });
}
