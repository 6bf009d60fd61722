import { Cluster } from "../../../../engine/cluster";
import { claimDrift } from "../../../../engine/data";
import { markLeft, markVolumes } from "../../../../engine/data/volumes";
import type { Ports } from "../../../../engine/ports";
import { type KubeObject, withoutPruning } from "../../../../manifests";
import { plainSpec } from "../../../simulation/world";

const claims = { labels: { team: "db" }, annotations: { "backup.example.org/keep": "7d" } };
const spec = plainSpec(2, { storage: claims });

/** Claims that are there, and what was written last. */
function portsOf(
  live: Record<string, Partial<KubeObject["metadata"]>>,
  written = new Map<string, KubeObject>(),
): Ports {
  const kube = {
    workload: async () => ({ uid: "first" }),
    get: async (_api: string, _kind: string, _namespace: string, name: string) =>
      live[name] && { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name, ...live[name] } },
    apply: async (object: KubeObject) => written.set(object.metadata.name, object),
  };
  return { kube, clock: { now: () => 0 } } as unknown as Ports;
}

test("labels and annotations of the config are written together with the marks of the update", async () => {
  const written = new Map<string, KubeObject>();
  await markVolumes(new Cluster(portsOf({}, written), spec));
  expect([...written.keys()]).toEqual(["data-db-0", "data-db-1"]);
  for (const { metadata } of written.values()) {
    expect(metadata.labels).toEqual(claims.labels);
    expect(metadata.annotations).toMatchObject({ ...claims.annotations, "pulumi-etcd/members": "2" });
  }
});

test("the volume of a member that has left keeps them", async () => {
  const written = new Map<string, KubeObject>();
  await markLeft(new Cluster(portsOf({ "data-db-1": {} }, written), spec), 1);
  expect(written.get("data-db-1")?.metadata).toMatchObject(claims);
});

test("a volume that lacks them is reported, whatever else it has", async () => {
  const complete = { labels: { ...claims.labels, app: "x" }, annotations: withoutPruning(claims.annotations) };
  const live = { "data-db-0": complete, "data-db-1": { labels: { team: "web" }, annotations: withoutPruning({}) } };
  expect(await claimDrift(new Cluster(portsOf(live), spec))).toEqual([
    "PersistentVolumeClaim data-db-1 lacks the label team=db, the annotation backup.example.org/keep=7d",
  ]);
  expect(await claimDrift(new Cluster(portsOf(live), plainSpec(2)))).toEqual([]);
});

test("so is one that Argo CD could prune", async () => {
  const live = { "data-db-0": { annotations: withoutPruning({}) }, "data-db-1": {} };
  expect(await claimDrift(new Cluster(portsOf(live), plainSpec(2)))).toEqual([
    expect.stringContaining("annotates PersistentVolumeClaim data-db-1, so"),
  ]);
});
