import { CLUSTER, describeOnCluster, eventually, onScenario } from "./harness";
import { PulumiError } from "./harness/program/pulumi";

const UPDATE_MS = 300_000;

describeOnCluster("a protected cluster", () => {
  const { step, current } = onScenario({ name: "protect", replicas: 1, issuerKind: "Issuer" }, async (scenario) => {
    // Scenarios set `protect: false`; this one needs the default.
    await scenario.stack.unset("etcd:protect");
    await scenario.stack.set({ "etcd:backup.schedule": "0 0 1 1 *", "etcd:backup.volume.size": "256Mi" });
  });

  const identities = () =>
    current().kube.identities(current().namespace, [
      ["v1", "Pod"],
      ["v1", "Service"],
      ["apps/v1", "StatefulSet"],
      ["policy/v1", "PodDisruptionBudget"],
    ]);

  async function failureOf(run: () => Promise<unknown>): Promise<string> {
    const error = await run().catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(PulumiError);
    const { result } = error as PulumiError;
    return `${result.stdout}\n${result.stderr}`;
  }

  step(
    "is created",
    () =>
      current()
        .stack.up({ skipPreview: true })
        .then(() => undefined),
    UPDATE_MS,
  );

  step(
    "another name, which would replace the workload, is refused in preview",
    async () => {
      const config = current().stack.saveConfig();
      const before = await identities();
      await current().stack.set({ "etcd:name": "renamed" });
      const printed = await current().stack.previewRefused();
      expect(printed).toContain('etcd:name = "renamed"');
      expect(printed).toMatch(/cannot be changed on a running cluster/);
      expect(printed).toContain("in another stack");
      current().stack.restoreConfig(config);
      expect(await identities()).toEqual(before);
    },
    UPDATE_MS,
  );

  step(
    "destroy is refused, and deletes nothing",
    async () => {
      const before = await identities();
      expect(before.length).toBeGreaterThanOrEqual(5);
      const printed = await failureOf(() => current().stack.destroy());
      expect(printed).toMatch(/cannot be deleted\s+because it is protected/);
      expect(printed).toContain(`Protection::${CLUSTER}`);
      expect(await identities()).toEqual(before);
    },
    UPDATE_MS,
  );

  step(
    "without a preview it deletes nothing either, but an update may remove the backups",
    async () => {
      const { stack, kube, namespace } = current();
      // Pulumi drops the record of its built-in provider, which no resource uses.
      const resources = async () =>
        JSON.parse(await stack.exportState())
          .deployment.resources.filter(({ type }) => type !== "pulumi:providers:pulumi")
          .map(({ urn }) => urn)
          .sort();
      const before = await resources();
      expect(await failureOf(() => stack.destroy("--skip-preview"))).toMatch(
        /cannot be deleted\s+because it is protected/,
      );
      expect(await resources()).toEqual(before);
      expect(await kube.list("batch/v1", "CronJob", namespace)).toHaveLength(1);
      await stack.unset("etcd:backup");
      await stack.up({ skipPreview: true });
      expect(await kube.list("batch/v1", "CronJob", namespace)).toEqual([]);
    },
    UPDATE_MS,
  );

  step(
    "an update of the workload alone is refused, with and without the protection",
    async () => {
      const config = current().stack.saveConfig();
      const before = await identities();
      await current().stack.set({ "etcd:storage.size": "1Gi" });
      for (const skipPreview of [false, true]) {
        const printed = await failureOf(() => current().stack.up({ skipPreview, target: `**StatefulSet::${CLUSTER}` }));
        expect(printed).toContain("the members have not been updated to this config");
        await current().stack.set({ "etcd:protect": "false" });
      }
      current().stack.restoreConfig(config);
      expect(await identities()).toEqual(before);
    },
    UPDATE_MS,
  );

  step(
    "the protection can be turned off without any other change",
    async () => {
      const before = await identities();
      await current().stack.set({ "etcd:protect": "false" });
      await current().stack.preview({ expectNoChanges: true });
      await current().stack.up({ skipPreview: true, expectNoChanges: true });
      expect(await identities()).toEqual(before);
    },
    UPDATE_MS,
  );

  step(
    "then destroy deletes the cluster",
    async () => {
      await current().stack.destroy();
      await eventually("everything to be deleted", 60_000, async () => (await identities()).length === 0);
      expect(await current().stack.resourceCount()).toBe(0);
    },
    UPDATE_MS,
  );
});
