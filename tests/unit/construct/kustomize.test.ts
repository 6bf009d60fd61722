import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { App, Chart } from "cdk8s";
import { run } from "../../../commands/synth/command";
import { refuseRenamed } from "../../../commands/update/renamed";
import { parseSpec } from "../../../config";
import { EtcdCluster } from "../../../construct";
import { markedObjects, newLock } from "../../../construct/lock";
import { objectKey } from "../../../manifests";

let project = "";
beforeEach(() => {
  project = realpathSync(mkdtempSync(join(tmpdir(), "kustomize-")));
  jest.spyOn(process, "cwd").mockReturnValue(project);
  jest.spyOn(console, "warn").mockImplementation(() => {});
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(project, { recursive: true });
});

function write(files) {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(project, path)), { recursive: true });
    writeFileSync(join(project, path), typeof content === "string" ? content : JSON.stringify(content));
  }
}

function construct() {
  const chart = new Chart(new App({ outdir: join(project, "dist") }), "shop");
  return new EtcdCluster(chart, "etcd", { lock: join(project, "etcd.lock.json"), new: true });
}

const BASE = { "dist/kustomization.yaml": { resources: ["shop.k8s.yaml"] } };

test.each([
  [
    "namePrefix in kustomization.yaml",
    { "kustomization.yaml": { namePrefix: "a-", resources: ["dist/shop.k8s.yaml"] } },
  ],
  [
    "nameSuffix in overlays/prod/kustomization.yml",
    { ...BASE, "overlays/prod/kustomization.yml": { nameSuffix: "-a", resources: ["../../dist/"] } },
  ],
])("the construct refuses %s", (cause, files) => {
  write(files);
  expect(construct).toThrow(`is changed by ${cause}`);
});

test.each([
  ["renames nothing", { ...BASE, "prod/kustomization.yaml": { namePrefix: "", resources: ["../dist"] } }],
  ["renames another chart", { "kustomization.yaml": { namePrefix: "a-", resources: ["dist/workshop.k8s.yaml"] } }],
  [
    "has etcd beside what it renames",
    {
      ...BASE,
      "kustomization.yaml": { resources: ["dist", "app"] },
      "app/kustomization.yaml": { namePrefix: "a-", resources: ["shop.k8s.yaml"] },
    },
  ],
  ["includes itself", { "kustomization.yaml": { namePrefix: "a-", resources: ["."] } }],
  ["is not YAML", { "kustomization.yaml": "{{ *a" }],
])("a kustomization that %s is accepted", (_, files) => {
  write(files);
  expect(construct().workload.name).toBe("etcd");
});

test("pulumi-etcd-synth refuses a prefix", async () => {
  write({
    "stack.yaml": { config: { "etcd:replicas": 3 } },
    "kustomization.yaml": { namePrefix: "a-", resources: ["deploy/StatefulSet.etcd.k8s.yaml"] },
  });
  const [stack, lock, deploy] = ["stack.yaml", "etcd.lock.json", "deploy"].map((each) => join(project, each));
  const error = jest.fn();
  expect(await run([stack, "--lock", lock, "--new", "-o", deploy], { out: () => {}, error })).toBe(1);
  expect(error).toHaveBeenCalledWith(expect.stringContaining("is changed by namePrefix in kustomization.yaml"));
});

describe("the update", () => {
  const lock = newLock(parseSpec({ namespace: "shop" }).spec, undefined);
  const kubeWith = (objects) => ({
    list: async (_, kind) => objects.filter((each) => each.kind === kind),
    get: async (_, kind, __, name) => objects.find((each) => objectKey(each) === `${kind} ${name}`),
  });
  const renamed = (of, rename) =>
    markedObjects(of).map((each) => ({ ...each, metadata: { ...each.metadata, name: rename(each.metadata.name) } }));

  test.each([
    ["prod-", ""],
    ["", "-pods"],
    ["etcd-", "-etcd"],
  ])("names the objects that %j and %j have added, and none that the members need", async (prefix, suffix) => {
    const own = markedObjects(lock);
    const copies = renamed(lock, (name) => prefix + name + suffix).filter(
      (each) => each.kind !== "Namespace" && !own.map(objectKey).includes(objectKey(each)),
    );
    const { message } = await refuseRenamed(kubeWith([...own, ...copies]), lock).catch((error) => error);
    expect(message).toContain(`has applied StatefulSet shop/etcd as ${prefix}etcd${suffix},`);
    expect(/delete (\S+\/.*)`/.exec(message)[1].split(" ").sort()).toEqual(
      copies.map(({ kind, metadata }) => `${kind.toLowerCase()}/${metadata.name}`).sort(),
    );
  });

  test("does not take another cluster for a copy", async () => {
    const other = markedObjects(newLock(parseSpec({ namespace: "shop", name: "prod-etcd" }).spec, undefined));
    await expect(refuseRenamed(kubeWith(other), lock)).resolves.toBeUndefined();
  });
});
