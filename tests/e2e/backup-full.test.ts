import { CLUSTER, describeOnCluster, eventually, onScenario, type Scenario } from "./harness";
import { ANY_NAME } from "./harness/certificates/issuers";
import { environment } from "./harness/cluster/environment";
import { withoutShell } from "./harness/cluster/run-pod";
import { cronJobOf, SNAPSHOT_MS, snapshotsOf, takeSnapshot } from "./harness/operations/snapshots";

const UPDATE_MS = 15 * 60_000;

describeOnCluster("snapshots of a cluster with TLS", describeBackups, withoutShell);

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

  step("created with TLS and a CronJob", () => current().stack.up({ skipPreview: true }));

  step(
    "a snapshot on request is saved in the volume",
    async () => {
      await takeSnapshot(current(), "first");
      const files = await snapshotsOf(current());
      expect(files).toEqual([expect.stringMatching(/^etcd-\d{8}T\d{6}Z\.db$/)]);
    },
    SNAPSHOT_MS,
  );

  step(
    "a CA rotation begins with a snapshot, scheduled ones follow it, and only the newest stay",
    async () => {
      const { stack } = current();
      await stack.set({ "etcd:backup.schedule": "* * * * *" });
      const issuer = await current().clusterIssuer("other");
      const ref = { "etcd:tls.issuerRef.kind": "ClusterIssuer", "etcd:tls.issuerRef.name": issuer, ...ANY_NAME };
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
    "changes of the schedule restart no member, and a refresh outputs the last snapshot",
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
