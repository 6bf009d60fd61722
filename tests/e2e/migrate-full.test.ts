import { CLUSTER, describeOnCluster, onScenario, type Scenario } from "./harness";
import { expectNoFailures } from "./harness/cases/clients";
import type { Step } from "./harness/cases/suite";
import { etcdctl } from "./harness/load/etcdctl";
import { OLD, oldMembers, startOld, useMembers } from "./harness/operations/old-etcd";
import { type Observed, reportUpdate, underLoad } from "./harness/operations/under-load";
import { plannedRecord } from "./harness/program/step-log";
import type { Scheme } from "./writer/config";

const UPDATE_MS = 15 * 60_000;

// faults/migration-full.test.ts has one without TLS.
describeOnCluster(
  "a migration from another StatefulSet is aborted, and then repeated while clients write over TLS",
  () => {
    const options = { name: "migrate-tls", replicas: 3, issuerKind: "Issuer" } as const;
    const { step, current } = onScenario(options, async (scenario) => {
      await startOld(scenario, "https");
      await scenario.addTls();
      await scenario.stack.set({ "etcd:migrate.statefulSet": OLD });
    });

    step(
      "destroy leaves the data to the old members, and the next preview says how to begin again",
      async () => {
        const scenario = current();
        const { stack, kube, namespace } = scenario;
        await stack.up({ skipPreview: true });
        const { stdout } = await stack.destroy();
        expect(stdout).toContain(`Its members are now: ${OLD}-0, ${OLD}-1, ${OLD}-2`);
        expect(await kube.get("apps/v1", "StatefulSet", CLUSTER, namespace)).toBeUndefined();
        const claims = [0, 1, 2].map((ordinal) => `data-${CLUSTER}-${ordinal}`);
        expect(await stack.previewRefused()).toContain(`delete pvc ${claims.join(" ")}`);
        for (const claim of claims) await kube.delete("v1", "PersistentVolumeClaim", claim, namespace);
      },
      UPDATE_MS,
    );

    // Members can join only if the destroy has left the old cluster its quorum.
    describeMigration(step, current, "https");
  },
);

function describeMigration(step: Step, current: () => Scenario, scheme: Scheme): void {
  step(
    "the new members join, and clients of the old ones notice nothing",
    async () => {
      const scenario = current();
      const { stack } = scenario;
      const own = [...scenario.members];
      useMembers(scenario, oldMembers(scenario));
      const preview = await stack.preview();
      const planned = plannedRecord(preview).filter((line) => line.startsWith("grow: "));
      expect(planned).toHaveLength(9);
      expect(planned.at(-1)).toBe(`grow: promote ${CLUSTER}-2 to a voter`);
      expect(preview.stdout).toContain("do not delete them before an update with etcd:migrate.removeOld");
      const seen = await underLoad(scenario, "join", { from: scheme, to: scheme }, () =>
        stack.up({ skipPreview: true }),
      );
      reportUpdate(scenario, "migrate", seen);
      checkWrites(seen);
      await etcdctl(scenario, scheme, "put", "order/1", "paid");
      useMembers(scenario, own);
      expect(await etcdctl(scenario, scheme, "get", "order/1", "--print-value-only")).toBe("paid\n");
      await stack.preview({ expectNoChanges: true });
    },
    UPDATE_MS,
  );

  step(
    "the old members leave, and clients of the new ones fail no write",
    async () => {
      const scenario = current();
      const { stack, kube, namespace } = scenario;
      await stack.set({ "etcd:migrate.removeOld": "true" });
      const planned = plannedRecord(await stack.preview()).filter((line) => line.includes("remove"));
      expect(planned).toEqual([2, 1, 0].map((ordinal) => `migrate: remove ${OLD}-${ordinal} from the cluster`));
      const seen = await underLoad(scenario, "leave", { from: scheme, to: scheme }, () =>
        stack.up({ skipPreview: true }),
      );
      reportUpdate(scenario, "migrate.removeOld", seen);
      checkWrites(seen);
      expect(seen.inspection.members.map(({ name }) => name).sort()).toEqual(scenario.members.map(({ name }) => name));
      expect(await kube.get("apps/v1", "StatefulSet", OLD, namespace)).toMatchObject({ spec: { replicas: 0 } });
      await stack.preview({ expectNoChanges: true });
    },
    UPDATE_MS,
  );
}

function checkWrites(seen: Observed): void {
  expect(seen.lost).toEqual([]);
  for (const writer of seen.writers) expect(writer.acknowledged).toBeGreaterThan(100);
  expectNoFailures(seen);
}
