import { createHash, randomUUID } from "node:crypto";
import { bootstrapName, type EtcdSpec } from "../config";
import { type KubeObject, TLS_SETTINGS } from "../manifests";
import { annotated, NOT_PRUNED } from "./appliers";
import { asYaml, type Outputs, renderSettled, settledObjects } from "./objects";

/** The content of a lock file: the objects of one cluster, on the stage that its members can work with now. */
export interface Lock {
  /** Tells the cluster from others of its name. */
  id: string;
  /** 0 until `pulumi-etcd-update` has changed the file. */
  serial: number;
  /** The digest of the last lock that was applied before this one. */
  parent?: string | undefined;
  /** The config of the last update that has begun. */
  spec: EtcdSpec;
  /** As the last finished update has left them. */
  outputs: Outputs;
  objects: KubeObject[];
}

/** Annotation of every locked object. It shows that the object was applied, whatever the user's patches have made of it. */
export const LOCKED = "pulumi-etcd/locked";

/** The order of keys does not count, because formatters may sort them. */
export function digestOf(value: unknown): string {
  const sorted = (_key: string, each: unknown): unknown =>
    each && typeof each === "object" && !Array.isArray(each)
      ? Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1)))
      : each;
  return createHash("sha256").update(JSON.stringify(value, sorted)).digest("hex").slice(0, 16);
}

/** The objects to apply. The bootstrap ConfigMap stands for the whole lock, so that every change of the file shows in the cluster. */
export function markedObjects(lock: Lock): KubeObject[] {
  return lock.objects.map((object) =>
    annotated(object, { [LOCKED]: `${lock.id}/${digestOf(isBootstrap(object, lock.spec) ? lock : object)}` }),
  );
}

/** The `id` of the lock from which an object was rendered. */
export function lockIdOf(object: KubeObject | undefined): string | undefined {
  return object?.metadata?.annotations?.[LOCKED]?.split("/")[0];
}

export function isBootstrap({ kind, metadata }: KubeObject, spec: EtcdSpec): boolean {
  return kind === "ConfigMap" && metadata.name === bootstrapName(spec);
}

export function workloadOf({ objects, spec }: Lock): KubeObject {
  return objects.find(({ kind }) => kind === spec.workload.kind)!;
}

/** The same lock with other bootstrap settings. */
export function withBootstrap(lock: Lock, data: unknown): Lock {
  return { ...lock, objects: lock.objects.map((each) => (isBootstrap(each, lock.spec) ? { ...each, data } : each)) };
}

/** An object as the lock has it. */
export function forLock(rendered: KubeObject): KubeObject {
  const object = asYaml(rendered);
  const tls = rendered.metadata.annotations?.[TLS_SETTINGS];
  if (tls !== undefined) return annotated(object, { [TLS_SETTINGS]: tls });
  // They hold the data and the snapshots.
  if (object.kind === "Namespace" || object.kind === "PersistentVolumeClaim") return annotated(object, NOT_PRUNED);
  if (object.kind !== "Certificate") return object;
  // Argo CD 2 takes every object for its own whose label app.kubernetes.io/instance has the name of the Application.
  const spec = object.spec as { secretTemplate: { annotations?: object } };
  const secretTemplate = { ...spec.secretTemplate, annotations: { ...NOT_PRUNED, ...spec.secretTemplate.annotations } };
  return { ...object, spec: { ...spec, secretTemplate } };
}

/** The lock of a cluster that no update has changed yet. Its members have the same template as without a lock. */
export function firstLock(spec: EtcdSpec, trusted: string | undefined): Lock {
  const { objects, outputs } = renderSettled(spec, trusted, false);
  const { annotations = {} } = settledObjects(spec, trusted).workload.metadata;
  const locked = objects.map((each) => forLock(each.kind === spec.workload.kind ? annotated(each, annotations) : each));
  return { id: randomUUID().slice(0, 8), serial: 0, spec, outputs, objects: locked };
}
