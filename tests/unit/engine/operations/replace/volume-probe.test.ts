import "../../../../simulation/world/quick";
import { listed } from "../../../../../engine/adapters/kubernetes/listed";
import { hasSpareVolume } from "../../../../../engine/data";
import { plainSpec, Scenario } from "../../../../simulation/world";
import { replacing, upWith } from "../wrapped";

const REPLACE = replacing(plainSpec(), "db-1");

async function withClass(fields) {
  const scenario = await Scenario.settled(plainSpec());
  if (fields) scenario.world.surroundings.set("StorageClass/standard", { metadata: { name: "standard" }, ...fields });
  return scenario;
}

test("a StorageClass that retains volumes is named, with the claim whose volumes stay", async () => {
  const { preview } = await (await withClass({ reclaimPolicy: "Retain" })).once(REPLACE);
  expect(preview.warnings.join()).toMatch(/StorageClass standard retains volumes.*db-probe/);
});

test("static volumes that the user may not list give no proof", async () => {
  const scenario = await withClass({ provisioner: "kubernetes.io/no-provisioner" });
  scenario.world.forbidden.add("list persistentvolumes");
  expect((await scenario.once(REPLACE)).preview.warnings.join()).toContain("list PersistentVolumes");
});

test("a LimitRange that refuses the small pod gets one of a member's size", async () => {
  const scenario = await withClass({});
  let jobs = 0;
  const message = "minimum cpu usage per Container is 100m";
  await upWith(scenario, REPLACE, ({ kube }) => ({
    kube: {
      get: async (...args) => {
        const found = await kube.get(...args);
        if (found?.kind !== "Job" || jobs > 1) return found;
        return { ...found, metadata: { ...found.metadata, uid: "small" }, status: {} };
      },
      list: async (...args) =>
        args[1] === "Event"
          ? [listed({ type: "Warning", message, involvedObject: { uid: "small" } })]
          : kube.list(...args),
      apply: (object, options) => {
        if (object.kind === "Job" && !options?.dryRun) jobs += 1;
        return kube.apply(object, options);
      },
    },
  }));
  expect(jobs).toBe(2);
  scenario.checkReached(REPLACE);
});

test.each([
  [{ "volume.kubernetes.io/storage-provisioner": "example.com/disks" }, /^done$/],
  [undefined, /db-probe has taken a static PersistentVolume/],
])("if the StorageClass is not known, the probe's own volume tells: %j", async (annotations, ending) => {
  const scenario = await withClass(undefined);
  const bound = (claim) => ({ ...claim, metadata: { ...claim.metadata, annotations }, spec: { volumeName: "pv" } });
  const spec = replacing(plainSpec(3, { storage: { size: "8Gi" } }), "db-1");
  const update = upWith(scenario, spec, ({ kube }) => ({
    kube: {
      apply: async (object, options) =>
        options?.dryRun && object.kind === "PersistentVolumeClaim"
          ? { ...object, spec: { storageClassName: "new-default" } }
          : kube.apply(object, options),
      get: async (...args) => {
        const found = await kube.get(...args);
        return found?.kind === "PersistentVolumeClaim" && args[3] === "db-probe" ? bound(found) : found;
      },
    },
  }));
  expect(await update.then(() => "done", String)).toMatch(ending);
});

const offer = { storageClassName: "local", capacity: { storage: "8Gi" }, accessModes: ["ReadWriteOnce"] };

test.each([
  [{ ...offer, claimRef: { name: "data-db-1", namespace: "data" } }, true],
  [{ ...offer, claimRef: { name: "data-db-1", namespace: "other" } }, false],
  [{ ...offer, claimRef: { name: "data-db-2", namespace: "data" } }, false],
  [{ ...offer, volumeMode: "Block" }, false],
  [undefined, false],
])("a static volume can be the member's: %j", async (spec, isSpare) => {
  const list = async () => [{ metadata: {}, spec, status: { phase: "Available" } }];
  const cluster = { spec: { namespace: "data" }, ports: { kube: { list } } };
  expect(await hasSpareVolume(cluster, "data-db-1", { className: "local", size: "8Gi" })).toBe(isSpare);
});
