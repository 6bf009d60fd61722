import { describeFault, describeOnCluster, onScenario, type Scenario } from "../harness";
import { addMember, beginFrom } from "../harness/faults/replace-member";
import { etcdctl } from "../harness/load/etcdctl";
import { create } from "./create";

/** Configs that these volumes do not fit, and the refusals. */
const REFUSED: { set: Record<string, string>; says: RegExp }[] = [
  { set: { "etcd:replicas": "5" }, says: /of 3 members.*Set etcd:replicas to 3/s },
  {
    set: { "etcd:tls.issuerRef.name": "etcd-ca" },
    says: /their members know each other by http.*change that once it is running/s,
  },
];

describeOnCluster("faults: volumes of an earlier cluster", () => {
  const { step, current } = onScenario({ name: "volumes-left", replicas: 3, issuerKind: "Issuer" });

  step("is created without TLS", () => create(current()));

  describeFault("Volumes of an earlier cluster", step, current, {
    from: "http",
    to: "http",
    during: "recreating the cluster",
    fault: "the stack was destroyed, but not its volumes; more members and TLS are refused, then the old config works",
    happens: async (run) => {
      const { scenario } = run;
      await scenario.stack.destroy();
      for (const { set, says } of REFUSED) await expectRefused(scenario, set, says);
      await run.start().succeed();
    },
    restarts: 3,
    stopsWrites: "there is no cluster in between",
  });

  step(
    "if most volumes are lost, preview and update are refused; with docs/reference/manual-recovery.md, the cluster starts from the remaining one",
    async () => {
      const { kube, namespace, stack } = current();
      await etcdctl(current(), "http", "put", "kept", "yes");
      await stack.destroy();
      for (const claim of ["data-etcd-0", "data-etcd-2"])
        await kube.delete("v1", "PersistentVolumeClaim", claim, namespace);
      const says = /of the 3 volumes of a previous cluster, only 1 exists \(PersistentVolumeClaim \S+\/data-etcd-1\)/;
      await expectRefused(current(), {}, says);
      const annotations = { "pulumi-etcd/members": null };
      await kube.edit("v1", "PersistentVolumeClaim", "data-etcd-1", namespace, { metadata: { annotations } });
      await stack.set({ "etcd:rollout.stepTimeout": "30s" });
      expect(await stack.upRefused()).toMatch(/its data is gone/);
      await stack.set({ "etcd:rollout.stepTimeout": "2m" });
      await beginFrom(current(), "etcd-1");
      for (const member of ["etcd-0", "etcd-2"]) await addMember(current(), "http", member);
      await stack.up();
      expect(await etcdctl(current(), "http", "get", "kept", "--print-value-only")).toBe("yes\n");
      await stack.up({ expectNoChanges: true });
    },
    900_000,
  );
});

/** Expects that preview and update refuse a config, and that no pod is created. */
async function expectRefused(scenario: Scenario, set: Record<string, string>, says: RegExp): Promise<void> {
  const { stack } = scenario;
  const config = stack.saveConfig();
  await stack.set(set);
  expect(await stack.previewRefused()).toMatch(says);
  expect(await stack.upRefused()).toMatch(says);
  expect(await scenario.pods()).toEqual([]);
  stack.restoreConfig(config);
}
