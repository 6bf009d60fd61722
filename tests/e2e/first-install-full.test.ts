import { CLUSTER, describeOnCluster, onScenario } from "./harness";
import { onPetSets } from "./harness/cluster/workload";
import { PulumiError } from "./harness/program/pulumi";

const UPDATE_MS = 600_000;
const SHORT = { "etcd:rollout.stepTimeout": "25s" };
const PATIENT = { "etcd:rollout.stepTimeout": "2m" };

async function failureOf(run) {
  const error = await run.catch((caught) => caught);
  expect(error).toBeInstanceOf(PulumiError);
  return `${error.result.stdout}\n${error.result.stderr}`.replace(/\s+/g, " ");
}

async function claimsOf({ kube, namespace }) {
  const claims = await kube.list("v1", "PersistentVolumeClaim", namespace);
  return Object.fromEntries(claims.map(({ metadata, spec }) => [metadata.name, spec]));
}

describeOnCluster("a protected first install with one mistake after the other", () => {
  const { step, current } = onScenario({ name: "mistakes", replicas: 3, issuerKind: "Issuer" }, async ({ stack }) => {
    await stack.unset("etcd:protect");
    await stack.set({
      ...SHORT,
      "etcd:name": "ectd",
      "etcd:tls.issuer.generation": "1",
      "etcd:clusterDomain": "corp.invalid",
      "etcd:storage.class": "gp2",
      "etcd:storage.size": "100Ti",
      "etcd:backup.schedule": "0 0 1 1 *",
      "etcd:backup.volume.class": "gp2",
      "etcd:backup.volume.size": "256Mi",
    });
  });

  step(
    "names the StorageClass that does not exist",
    async () => {
      const printed = await failureOf(current().stack.up());
      expect(printed).toMatch(/etcd:backup.volume.class = "gp2": there is no such StorageClass/);
      expect(printed).toMatch(/data-ectd-2 get no volume: etcd:storage.class = "gp2".*an existing one: \S+/);
    },
    UPDATE_MS,
  );

  step(
    "takes the default StorageClass and smaller volumes, and then names the domain",
    async () => {
      const { stack } = current();
      await stack.unset("etcd:storage.class");
      await stack.unset("etcd:backup.volume.class");
      await stack.set({ "etcd:storage.size": "256Mi" });
      expect(await failureOf(stack.up())).toMatch(/cannot reach each other .*corp.invalid Set etcd:clusterDomain/);
      const claims = Object.values(await claimsOf(current()));
      expect(claims.map(({ resources }) => resources.requests.storage)).toEqual(Array(4).fill("256Mi"));
      expect(claims.map(({ storageClassName }) => storageClassName)).not.toContain("gp2");
    },
    UPDATE_MS,
  );

  step(
    "takes another domain and another name, and is then an ordinary protected cluster",
    async () => {
      const { stack, kube, namespace, environment } = current();
      await stack.set({ ...PATIENT, "etcd:name": CLUSTER, "etcd:clusterDomain": environment.clusterDomain });
      await stack.up();
      const pods = await kube.list("v1", "Pod", namespace);
      expect(pods.map(({ metadata }) => metadata.name)).toEqual(["etcd-0", "etcd-1", "etcd-2"]);
      expect(Object.keys(await claimsOf(current())).filter((name) => name.startsWith("data-ectd"))).toEqual([]);
      await stack.preview({ expectNoChanges: true });
      expect(await failureOf(stack.destroy())).toMatch(/because it is protected/);
      await stack.set({ "etcd:name": "ectd" });
      expect(await stack.previewRefused()).toMatch(/cannot be changed on a running cluster/);
    },
    UPDATE_MS,
  );
});

describeOnCluster("a first install with a wrong domain that is destroyed", () => {
  const { step, current } = onScenario({ name: "destroyed", replicas: 3, issuerKind: "Issuer" });

  step(
    "keeps its volumes, and forms on new ones after the printed command",
    async () => {
      const { stack, environment, kube, namespace } = current();
      await stack.set({ ...SHORT, "etcd:clusterDomain": "corp.invalid" });
      await failureOf(stack.up({ skipPreview: true }));
      const before = await claimsOf(current());
      await stack.destroy("--skip-preview");
      await stack.set({ "etcd:clusterDomain": environment.clusterDomain });
      const printed = await failureOf(stack.up({ skipPreview: true }));
      expect(await claimsOf(current())).toEqual(before);
      const [, claims, pods] = /delete pvc ([^`]+) --wait=false && kubectl -n \S+ delete pod ([^`]+)/.exec(printed);
      for (const name of claims.split(" ")) await kube.delete("v1", "PersistentVolumeClaim", name, namespace);
      for (const name of pods.split(" ")) await kube.delete("v1", "Pod", name, namespace);
      await stack.set(PATIENT);
      await stack.up({ skipPreview: true });
      const after = await claimsOf(current());
      for (const name of ["data-etcd-0", "data-etcd-1", "data-etcd-2"])
        expect(after[name].volumeName).not.toBe(before[name].volumeName);
    },
    UPDATE_MS,
  );
});

// Only the suite petsets has both kinds. A release allows no skipped test, so the other suite does not declare this case.
if (onPetSets)
  describeOnCluster("a protected first install with the wrong kind of workload", () => {
    const { step, current } = onScenario({ name: "kind", replicas: 3, issuerKind: "Issuer", petSet: false });

    step(
      "gets the other kind in one update",
      async () => {
        const { stack, kube, namespace } = current();
        await stack.unset("etcd:protect");
        await stack.set({ ...SHORT, "etcd:storage.class": "gp2" });
        await failureOf(stack.up({ skipPreview: true }));
        await stack.unset("etcd:storage.class");
        await stack.set({ ...PATIENT, "etcd:workload": "PetSet" });
        await stack.up();
        expect(await kube.list("apps/v1", "StatefulSet", namespace)).toEqual([]);
        expect(await kube.list("v1", "Pod", namespace)).toHaveLength(3);
      },
      UPDATE_MS,
    );
  });
