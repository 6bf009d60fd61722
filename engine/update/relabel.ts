import { type EtcdSpec, keyName, METADATA_FIELDS, mergedMetadata } from "../../config";
import type { KubeObject } from "../../manifests";
import type { Running } from "../action";
import { isOnKubernetes, type KubeCluster, MADE_FOR } from "../cluster";
import { claimNames, isForeign } from "../data";
import type { MetadataPatch } from "../ports";
import { keptObjects } from "./kept-objects";
import { specificMetadata } from "./labelling-port";

/**
 * Updates `commonMetadata` on the long-lived objects that no Pulumi resource manages. This runs first in an update,
 * because a policy may reject any other change to an object that lacks a label.
 */
export async function relabelKeptObjects({ cluster, previous }: Running): Promise<void> {
  const { spec } = cluster;
  if (!isOnKubernetes(cluster) || !(spec.commonMetadata ?? previous?.commonMetadata)) return;
  const relabel = async (object: KubeObject): Promise<void> => {
    const patch = patchFor(object, spec, previous);
    if (patch) await cluster.ports.kube.patchMetadata(object, patch);
  };
  await cluster.retry(`${keyName("commonMetadata")} to be written`, async () => {
    await Promise.all((await ownObjects(cluster, previous)).map(relabel));
    const lease = await cluster.platform.lock.read(spec);
    const patch = lease && patchFor(lease, spec, previous);
    // The deployer has permission to update a Lease, but not necessarily to patch one.
    if (patch) await cluster.platform.lock.replace(patched(lease, patch));
  });
}

async function ownObjects(cluster: KubeCluster, previous: EtcdSpec | undefined): Promise<KubeObject[]> {
  const { spec } = cluster;
  const names = claimNames({ ...spec, replicas: Math.max(spec.replicas, previous?.replicas ?? 0) });
  const [kept, claims] = await Promise.all([
    keptObjects(cluster),
    Promise.all(names.map((name) => cluster.get("v1", "PersistentVolumeClaim", name))),
  ]);
  return [
    // cert-manager keeps the other Secrets up to date through `secretTemplate`.
    ...kept.filter(({ kind, metadata }) => kind !== "Secret" || metadata.annotations?.[MADE_FOR] !== undefined),
    ...claims.filter((claim) => claim !== undefined).filter((claim) => !isForeign(claim, spec)),
  ];
}

/** Undefined if the object is up to date. */
function patchFor(object: KubeObject, spec: EtcdSpec, previous: EtcdSpec | undefined): MetadataPatch | undefined {
  const wanted = mergedMetadata(spec.commonMetadata, specificMetadata(spec, object));
  const managed = mergedMetadata(previous?.commonMetadata, spec.commonMetadata);
  const fields = METADATA_FIELDS.flatMap((field) => {
    const changes = Object.keys(managed?.[field] ?? {})
      .filter((name) => object.metadata[field]?.[name] !== wanted?.[field]?.[name])
      .map((name) => [name, wanted?.[field]?.[name] ?? null]);
    return changes.length > 0 ? [[field, Object.fromEntries(changes)]] : [];
  });
  return fields.length > 0 ? Object.fromEntries(fields) : undefined;
}

function patched(object: KubeObject, patch: MetadataPatch): KubeObject {
  const fields = METADATA_FIELDS.map((field) => {
    const entries = Object.entries({ ...object.metadata[field], ...patch[field] });
    return [field, Object.fromEntries(entries.filter(([, value]) => value !== null))];
  });
  return { ...object, metadata: { ...object.metadata, ...Object.fromEntries(fields) } };
}
