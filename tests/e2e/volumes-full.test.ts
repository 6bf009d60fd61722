import { CLUSTER, describeOnCluster, eventually, onScenario, type Scenario } from "./harness";
import { expectApplicationUnharmed } from "./harness/cases/clients";
import { WORKLOAD } from "./harness/cluster/workload";
import { recordedBetween, recordsIn } from "./harness/evidence/record";
import { makeStorageClass } from "./harness/operations/storage-class";
import { reportUpdate, underLoad } from "./harness/operations/under-load";
import { plannedRecord } from "./harness/program/step-log";

const UPDATE_MS = 5 * 60_000;

/** A StorageClass whose volumes can grow; that of the test cluster does not allow it. */
const GROWING = "growing";
const OTHER = "other";

interface Claim {
  metadata: { name: string; labels?: Record<string, string> };
  spec: { volumeName: string; storageClassName: string; resources: { requests: { storage: string } } };
  status: { capacity: { storage: string } };
}

describeOnCluster("the volumes grow while clients write over TLS", () => {
  const { step, current } = onScenario({ name: "volumes", replicas: 3, issuerKind: "Issuer" }, async (scenario) => {
    await scenario.addTls();
    await scenario.stack.set({ "etcd:storage.class": GROWING });
    for (const name of [GROWING, OTHER]) await makeStorageClass(scenario.kube, name);
  });

  /** What stays as it is while volumes grow. */
  const identities = async () => {
    const { kube, namespace } = current();
    return kube.identities(namespace, [["v1", "Pod"], WORKLOAD]);
  };

  step("created", () => current().stack.up({ skipPreview: true }));

  step(
    "a preview refuses larger volumes if the StorageClass does not allow them",
    async () => {
      const { stack, kube } = current();
      await stack.set({ "etcd:storage.size": "512Mi" });
      const refused = await stack.previewRefused();
      expect(refused).toContain('etcd:storage.size = "512Mi"');
      expect(refused).toMatch(/storageclass that provisions the pvc must support resize/);
      await kube.edit("storage.k8s.io/v1", "StorageClass", GROWING, undefined, { allowVolumeExpansion: true });
    },
    UPDATE_MS,
  );

  step(
    "every volume grows as the preview says and gets a label, and no member restarts",
    async () => {
      const scenario = current();
      const { stack } = scenario;
      const before = { found: await identities(), records: recordsIn(await stack.exportState()) };
      await stack.set({ "etcd:storage.labels.team": "db" });
      const preview = await stack.preview();
      expect(plannedRecord(preview)).toEqual(["volumes: grow to 512Mi: etcd-0, etcd-1, etcd-2"]);
      expect(preview.stdout).not.toMatch(/replace/);
      const seen = await underLoad(scenario, "grow", { from: "https", to: "https" }, async () => {
        await whileResizing(scenario, () => stack.up({ skipPreview: true }));
        return recordedBetween(before.records, recordsIn(await stack.exportState()));
      });
      reportUpdate(scenario, "storage.size", seen);
      expect(seen.steps).toEqual(plannedRecord(preview));
      expect(await identities()).toEqual(before.found);
      expect((await claimsOf(scenario)).map(({ status }) => status.capacity.storage)).toEqual(Array(3).fill("512Mi"));
      expect(await teamsOf(scenario)).toEqual(["db", "db", "db"]);
      await expectTemplateSize("256Mi");
      expect(seen.lost).toEqual([]);
      expectApplicationUnharmed(seen);
      expect(seen.writers.flatMap(({ failures }) => failures)).toEqual([]);
      await stack.preview({ expectNoChanges: true });
    },
    UPDATE_MS,
  );

  async function expectTemplateSize(storage: string): Promise<void> {
    const { kube, namespace } = current();
    const { spec } = (await kube.get(...WORKLOAD, CLUSTER, namespace))!;
    expect(spec).toMatchObject({ volumeClaimTemplates: [{ spec: { resources: { requests: { storage } } } }] });
  }

  /** Applies another pod template, which must keep the workload and its volume claim template. */
  async function applyTemplate(logLevel: string): Promise<void> {
    const { stack, kube, namespace } = current();
    const before = await kube.identities(namespace, [WORKLOAD]);
    await stack.set({ "etcd:settings.logLevel": logLevel });
    await stack.up();
    await stack.preview({ expectNoChanges: true });
    await expectTemplateSize("512Mi");
    expect(await kube.identities(namespace, [WORKLOAD])).toEqual(before);
  }

  step(
    "somebody recreates the workload with the new size around its pods: the next update keeps it, and removes the label",
    async () => {
      const { kube, namespace } = current();
      const { apiVersion, kind, spec, metadata } = (await kube.get(...WORKLOAD, CLUSTER, namespace))!;
      const [claim] = (spec as { volumeClaimTemplates: Claim[] }).volumeClaimTemplates;
      claim!.spec.resources.requests.storage = "512Mi";
      const { name, labels, annotations } = metadata;
      await kube.delete(...WORKLOAD, CLUSTER, namespace, "Orphan");
      const isGone = async () => (await kube.get(...WORKLOAD, CLUSTER, namespace)) === undefined;
      await eventually(`the ${WORKLOAD[1]} to be gone`, 30_000, isGone);
      const again = { name, namespace, ...(labels && { labels }), ...(annotations && { annotations }) };
      await kube.apply({ apiVersion, kind, metadata: again, spec });
      await current().stack.unset("etcd:storage.labels");
      await applyTemplate("error");
      expect(await teamsOf(current())).toEqual([undefined, undefined, undefined]);
    },
    UPDATE_MS,
  );

  step(
    "every member moves to another StorageClass as the preview says, and the workload stays",
    async () => {
      const scenario = current();
      const { stack, kube, namespace } = scenario;
      const live = async () => (await kube.get(...WORKLOAD, CLUSTER, namespace))!;
      const before = { uid: (await live()).metadata.uid, records: recordsIn(await stack.exportState()) };
      await stack.set({ "etcd:storage.class": OTHER });
      const planned = plannedRecord(await stack.preview());
      expect(planned.filter((line) => line.includes(`create a volume of StorageClass ${OTHER}`))).toHaveLength(3);
      expect(planned.filter((line) => line.endsWith("can get a new volume"))).toHaveLength(3);
      const seen = await underLoad(scenario, "move", { from: "https", to: "https" }, async () => {
        await stack.up({ skipPreview: true });
        return recordedBetween(before.records, recordsIn(await stack.exportState()));
      });
      reportUpdate(scenario, "storage.class", seen);
      // The workload's controller may make the next volume before the update does: that one is deleted as well.
      const isRepeated = (step, index) => step.includes("delete the volume") && seen.steps.indexOf(step) < index;
      expect(seen.steps.filter((step, index) => !isRepeated(step, index))).toEqual(planned);
      expect((await claimsOf(scenario)).map(({ spec }) => spec.storageClassName)).toEqual(Array(3).fill(OTHER));
      expect((await live()).metadata.uid).toBe(before.uid);
      expect(seen.lost).toEqual([]);
      expectApplicationUnharmed(seen);
      // Connections to a member end when it is replaced: the other client does not retry.
      expect(seen.writers.find(({ name }) => name === "node")?.failures).toEqual([]);
      await stack.preview({ expectNoChanges: true });
      await applyTemplate("info");
    },
    UPDATE_MS,
  );
});

async function claimsOf({ kube, namespace }: Scenario): Promise<Claim[]> {
  const claims = (await kube.list("v1", "PersistentVolumeClaim", namespace)) as unknown as Claim[];
  return claims.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}

async function teamsOf(scenario: Scenario): Promise<(string | undefined)[]> {
  return (await claimsOf(scenario)).map(({ metadata }) => metadata.labels?.team);
}

/**
 * The volumes of the test cluster are folders without a limit, and nobody resizes them: this does what a storage system and
 * its resizer do, and reports the new size.
 */
async function whileResizing<T>(scenario: Scenario, update: () => Promise<T>): Promise<T> {
  const { kube, namespace } = scenario;
  let ended = false;
  const resizer = async () => {
    while (!ended) {
      for (const { metadata, spec, status } of await claimsOf(scenario)) {
        const { storage } = spec.resources.requests;
        if (storage === status.capacity.storage) continue;
        const capacity = { storage };
        await kube.edit("v1", "PersistentVolume", spec.volumeName, undefined, { spec: { capacity } });
        const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: metadata.name, namespace } };
        await kube.apply({ ...claim, status: { capacity } }, { status: true });
      }
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
  };
  const resizing = resizer();
  try {
    return await update();
  } finally {
    ended = true;
    await resizing;
  }
}
