import { parseSpec } from "../../../../config";
import { findExisting } from "../../../../engine/checks";
import { Failure } from "../../../../engine/ports";
import { fullName, OWNER, objectKey, objectsOf } from "../../../../manifests";

const { spec } = parseSpec({ namespace: "shop", tls: { issuerRef: { name: "ca" } }, backup: { schedule: "@daily" } });
const wanted = objectsOf(spec);
const named = (key) => wanted.find((object) => objectKey(object) === key);
const live = (key, metadata = {}) => ({ ...named(key), metadata: { ...named(key).metadata, uid: key, ...metadata } });
const record = (objects, isSpread = false) => ({
  names: objects.map(fullName),
  uids: objects.map(objectKey),
  isSpread,
});
const allBut = (key) => record(wanted.filter((object) => objectKey(object) !== key));

function cluster(...objects) {
  const get = jest.fn(async (_, kind, __, name) => objects.find((each) => objectKey(each) === `${kind} ${name}`));
  return { kube: { get } };
}

test("a stack whose state has every object asks Kubernetes nothing", async () => {
  const ports = cluster();
  expect(await findExisting(ports, wanted, { recorded: record(wanted), isNew: false })).toBeUndefined();
  expect(ports.kube.get).not.toHaveBeenCalled();
});

test.each(wanted.map(objectKey))("%s is imported if a killed update has created it", async (key) => {
  const found = await findExisting(cluster(live(key)), wanted, { recorded: allBut(key), isNew: false });
  const id = key.startsWith("Namespace") ? "shop" : `shop/${key.split(" ")[1]}`;
  expect(found).toEqual({ [key]: expect.objectContaining({ id, uid: key }) });
});

test("fields whose removal would replace an imported object are named, unless the program sets them", async () => {
  const keys = ["Service etcd", "Service etcd-pods", "PersistentVolumeClaim etcd-backups"];
  const found = await findExisting(cluster(...keys.map((key) => live(key))), wanted, { isNew: true });
  expect(keys.map((key) => found[key].filledIn)).toEqual([
    ["spec.clusterIP"],
    [],
    ["spec.storageClassName", "spec.volumeName"],
  ]);
});

test("an imported object keeps the field manager that Pulumi made up in a lost state, not that of another stack's patch", async () => {
  const owning = (manager, label) => ({ manager, fieldsV1: { "f:metadata": { "f:labels": { [`f:${label}`]: {} } } } });
  const managedFields = [
    owning("pulumi-kubernetes", "app.kubernetes.io/managed-by"),
    owning("pulumi-kubernetes-0f0f0f0f", "of-another-stack"),
    owning("pulumi-kubernetes-1a2b3c4d", "app.kubernetes.io/managed-by"),
  ];
  const keys = ["Service etcd", "PersistentVolumeClaim etcd-backups"];
  const found = await findExisting(cluster(...keys.map((key) => live(key, { managedFields }))), wanted, {
    isNew: true,
  });
  expect(keys.map((key) => found[key].fieldManager)).toEqual(["pulumi-kubernetes-1a2b3c4d", undefined]);
});

test.each([
  ["no labels", { labels: undefined }],
  [
    "the labels of another cluster",
    { labels: { ...named("Service etcd").metadata.labels, "app.kubernetes.io/instance": "b" } },
  ],
  ["the owner of an EtcdIssuer", { annotations: { [OWNER]: "acme/shop/dev" } }],
])("an object with %s is refused", async (_, metadata) => {
  const search = findExisting(cluster(live("Service etcd", metadata)), wanted, { recorded: record([]), isNew: true });
  await expect(search).rejects.toThrow("Service shop/etcd already exists, and this component did not create it");
});

test("an object that the state has under another URN is not imported, since Pulumi would delete it afterwards", async () => {
  const search = { recorded: record(wanted), isNew: true };
  expect(await findExisting(cluster(live("Service etcd")), wanted, search)).toBeUndefined();
});

test("a namesake in another Kubernetes cluster of the stack does not hide an object", async () => {
  const search = { recorded: record(wanted, true), isNew: false };
  const found = await findExisting(cluster(live("Service etcd", { uid: "other" })), wanted, search);
  expect(Object.keys(found)).toEqual(["Service etcd"]);
});

test("an imported object stays in the result as it was found, until it is gone or being deleted", async () => {
  const before = { "Service etcd": { id: "shop/etcd", uid: "Service etcd", filledIn: ["spec.clusterIP"] } };
  const after = (...objects) =>
    findExisting(cluster(...objects), wanted, { recorded: record(wanted), before, isNew: false });
  const managedFields = [{ manager: "pulumi-kubernetes-1a2b3c4d" }];
  expect(await after(live("Service etcd", { managedFields }))).toEqual(before);
  expect(await after(live("Service etcd", { deletionTimestamp: "2026-01-01T00:00:00Z" }))).toBeUndefined();
  expect(await after()).toBeUndefined();
});

test("a missing permission is left to its own check, and an outage is not taken for an absent object", async () => {
  const failing = (kind) => ({ kube: { get: () => Promise.reject(new Failure(kind, kind)) } });
  expect(await findExisting(failing("forbidden"), wanted, { isNew: true })).toBeUndefined();
  await expect(findExisting(failing("unreached"), wanted, { isNew: true })).rejects.toThrow("unreached");
});

test("a namespace that the program used to declare is refused with the line that keeps it", async () => {
  const theirs = cluster(live("Namespace shop", { labels: {} }));
  const search = (each) => findExisting(theirs, objectsOf(each), { recorded: allBut("Namespace shop"), isNew: false });
  await expect(search(spec)).rejects.toThrow(
    /Set etcd:createNamespace to false to use the existing namespace, or choose/,
  );
  expect(await search({ ...spec, createNamespace: false })).toBeUndefined();
});
