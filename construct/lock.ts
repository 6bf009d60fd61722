import { hash, randomUUID } from "node:crypto";
import { bootstrapName, type EtcdSpec } from "../config";
import { type CertificateSecret, type Request, withDestructive } from "../engine/driver";
import { type KubeObject, renderBackupBinding, sorted, TLS_SETTINGS } from "../manifests";
import { annotated, keptIfIrreplaceable, NOT_PRUNED } from "./appliers";
import {
  asYaml,
  type FirstConfig,
  firstObjects,
  firstWorkload,
  hasCaInSecrets,
  type Outputs,
  outputsOf,
} from "./objects";

/** The content of a lock file: one cluster's objects, at the stage that its members can currently work with. */
export interface Lock {
  /** Distinguishes the cluster from others with the same name. */
  id: string;
  /** 0 until `pulumi-etcd-update` has changed the file. */
  serial: number;
  /** The digest of the last lock that was applied before this one. */
  parent?: string | undefined;
  /** The config of the most recently started update. */
  spec: EtcdSpec;
  /** The outputs of the last finished update. */
  outputs: Outputs;
  objects: KubeObject[];
  /** The destructive requests of earlier configs. The cluster's own record of them is lost with the cluster. */
  requests?: Request[] | undefined;
}

/** An annotation on every object from the lock. It shows that the object was applied, even if the user has patched it. */
export const LOCKED = "pulumi-etcd/locked";

/** Locks and their objects are never changed in place, and every poll for a stage needs their digests. */
const digests = new WeakMap<object, string>();

/** Ignores key order, because formatters may sort keys. */
export function digestOf(value: object): string {
  const digest = digests.get(value) ?? hash("sha256", JSON.stringify(sorted(value))).slice(0, 16);
  digests.set(value, digest);
  return digest;
}

/**
 * The objects to apply. The bootstrap ConfigMap carries the digest of the whole lock, so that every change to the file
 * is visible in the cluster.
 */
export function markedObjects(lock: Lock): KubeObject[] {
  return lock.objects.map((object) =>
    annotated(keptIfIrreplaceable(object), {
      [LOCKED]: `${lock.id}/${digestOf(isBootstrap(object, lock.spec) ? lock : object)}`,
    }),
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

/** The lock's workload with another number of replicas. */
export function scaledWorkload(lock: Lock, replicas: number): KubeObject {
  const workload = workloadOf(lock);
  return { ...workload, spec: { ...(workload.spec as object), replicas } };
}

/** The destructive requests of every update that has written to the lock. */
export function requestsOf({ requests = [], spec }: Lock): Request[] {
  return withDestructive(requests, spec);
}

/** The Secrets that cert-manager writes for the lock's Certificates. */
export function issuedSecrets({ objects, spec: { namespace } }: Lock): CertificateSecret[] {
  return objects.flatMap(({ kind, metadata, spec }) =>
    kind === "Certificate"
      ? { namespace, secretName: (spec as { secretName: string }).secretName, certificateName: metadata.name }
      : [],
  );
}

/** The same lock with other bootstrap settings. */
export function withBootstrap(lock: Lock, data: unknown): Lock {
  return { ...lock, objects: lock.objects.map((each) => (isBootstrap(each, lock.spec) ? { ...each, data } : each)) };
}

/** Converts an object to the form that the lock stores. */
export function forLock(rendered: KubeObject): KubeObject {
  const object = asYaml(rendered);
  const tls = rendered.metadata.annotations?.[TLS_SETTINGS];
  if (tls !== undefined) return annotated(object, { [TLS_SETTINGS]: tls });
  // Existing lock files have these annotations, and without them each would need an update.
  if (object.kind === "Namespace" || object.kind === "PersistentVolumeClaim") return annotated(object, NOT_PRUNED);
  if (object.kind !== "Certificate") return object;
  // Protect the Secret: Argo CD 2 claims every object whose app.kubernetes.io/instance label matches the Application.
  const spec = object.spec as { secretTemplate: { annotations?: object } };
  const secretTemplate = { ...spec.secretTemplate, annotations: { ...NOT_PRUNED, ...spec.secretTemplate.annotations } };
  return { ...object, spec: { ...spec, secretTemplate } };
}

/** The lock of a cluster that no update has changed yet. */
export function firstLock(first: FirstConfig): Lock {
  const { spec } = first;
  const { annotations = {} } = firstWorkload(first).metadata;
  const objects = firstObjects(first).map((each) =>
    forLock(each.kind === spec.workload.kind ? annotated(each, annotations) : each),
  );
  const outputs = outputsOf(spec, spec.tls !== undefined && !hasCaInSecrets(first));
  return { id: randomUUID().slice(0, 8), serial: 0, spec, outputs, objects };
}

/** The lock of a new cluster. A snapshot in the config is left to the first update, so it must not count as restored. */
export function newLock(wanted: EtcdSpec, trusted: string | undefined): Lock {
  const { restore: _, ...backup } = wanted.backup ?? {};
  const spec = wanted.backup ? ({ ...wanted, backup } as EtcdSpec) : wanted;
  const lock = firstLock({ spec, trusted });
  return { ...lock, objects: [...lock.objects, ...renderBackupBinding(spec).map(forLock)] };
}
