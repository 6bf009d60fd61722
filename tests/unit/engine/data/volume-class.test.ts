import { forgetCluster } from "../../../../engine/data/bootstrap";
import { classProblems } from "../../../../engine/data/storage-classes";
import { isUnwanted, makeVolume, volumeState } from "../../../../engine/data/volume-class";
import { plainSpec, Scenario } from "../../../simulation/world";

const inClass = (name) => plainSpec(3, { storage: { class: name } });
const claimOf = (storageClassName, storage, more) => ({
  metadata: { uid: "1" },
  spec: { storageClassName, resources: { requests: { storage } } },
  ...more,
});

test("who may not read StorageClasses is not refused for one", async () => {
  const kube = { missingPermissions: async (rights) => rights, get: async () => undefined };
  expect(await classProblems({ ports: { kube }, spec: inClass("fast") })).toEqual([]);
});

test.each([
  ["Pending", "8Gi", false],
  ["Pending", "100Ti", true],
  ["Bound", "100Ti", false],
])("a %s claim of %s must go: %s", (phase, size, unwanted) => {
  const wanted = { className: "fast", size: "8Gi" };
  expect(isUnwanted(claimOf("fast", size, { status: { phase } }), wanted, wanted)).toBe(unwanted);
});

test("a claim that is gone is missing only if the update has to make it", () => {
  expect(volumeState(undefined, { storage: { size: "8Gi" } })).toBe("missing");
  expect(volumeState(undefined, {})).toBe("new");
});

test.each([
  [
    { size: "8Gi", className: "fast" },
    claimOf("slow", "8Gi"),
    /8Gi of the StorageClass fast, .* changed it to 8Gi of slow$/,
  ],
  [{ size: "8Gi" }, claimOf("slow", "1Gi"), /8Gi of the StorageClass slow, .* changed it to 1Gi of slow$/],
])("a claim that a webhook changes ends the update: %j", async (wanted, made, text) => {
  const workload = (await Scenario.settled(plainSpec())).world.workload.live();
  const cluster = { spec: plainSpec(), get: async () => undefined, ports: { kube: { create: async () => made } } };
  await expect(makeVolume(cluster, 0, workload, wanted)).rejects.toThrow(text);
});

test.each([
  [true, 2],
  [false, 0],
])("the Jobs go with the cluster, if the user may delete them: %s", async (may, count) => {
  const kube = { missingPermissions: async (rights) => (may ? [] : rights), delete: jest.fn() };
  const spec = plainSpec(3, { backup: { schedule: "@daily" } });
  await forgetCluster({ spec, ports: { kube }, workload: async () => undefined, get: async () => undefined });
  expect(kube.delete.mock.calls.filter(([, kind]) => kind === "Job")).toHaveLength(count);
});
