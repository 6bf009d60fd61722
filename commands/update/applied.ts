import { same } from "../../config";
import { isBootstrap, LOCKED, type Lock, lockIdOf, markedObjects } from "../../construct/lock";
import { contains, releaseIssuedSecret } from "../../engine/driver";
import { type KubePort, type KubePorts, REMOVABLE_KINDS, type RemovableKind, tolerate } from "../../engine/ports";
import { type KubeObject, objectKey } from "../../manifests";

/** The kinds that members depend on. Users may leave the others out of their chart, or patch them away. */
const AWAITED = ["StatefulSet", "PetSet", "ConfigMap", "Service", "Certificate", "Issuer"];

/** The lock's objects that are missing in the cluster or come from another lock. `among`: check only these keys. */
export async function unapplied(kube: KubePort, lock: Lock, among?: string[]): Promise<string[]> {
  const awaited = markedObjects(lock).filter(
    (each) => AWAITED.includes(each.kind) && (among?.includes(objectKey(each)) ?? true),
  );
  const found = await Promise.all(awaited.map((each) => liveOf(kube, each)));
  return awaited.filter((each, index) => !isApplied(each, found[index], lock)).map(objectKey);
}

function isApplied(wanted: KubeObject, live: KubeObject | undefined, lock: Lock): boolean {
  if (live?.metadata.annotations?.[LOCKED] !== wanted.metadata.annotations![LOCKED]) return false;
  // With `new`, the first lock is applied with open bootstrap settings, so its data may differ.
  if (lock.serial === 0 && isBootstrap(wanted, lock.spec)) return true;
  // Manual edits keep the annotation, so compare the content too.
  const replicas = (object: KubeObject): unknown => (object.spec as { replicas?: number } | undefined)?.replicas;
  const hasContent = contains([live!.data, live!.binaryData], [wanted.data, wanted.binaryData]);
  return hasContent && same(replicas(live!), replicas(wanted));
}

function liveOf(kube: KubePort, { apiVersion, kind, metadata }: KubeObject): Promise<KubeObject | undefined> {
  // The kind may not be installed yet.
  return kube.get(apiVersion, kind, metadata.namespace, metadata.name).catch(tolerate("not-found"));
}

/**
 * Deletes the objects that have left the lock, because `kubectl apply` does not prune. The annotation proves that an object is
 * from this lock file. Namespaces and PVCs are never deleted.
 */
export async function deleteRemoved(ports: KubePorts, earlier: KubeObject[], lock: Lock): Promise<void> {
  const kept = lock.objects.map(objectKey);
  const isRemoved = (each: KubeObject): boolean =>
    REMOVABLE_KINDS.includes(each.kind as RemovableKind) && !kept.includes(objectKey(each));
  for (const object of earlier.filter(isRemoved)) {
    const { apiVersion, kind, metadata } = object;
    const { name, namespace = lock.spec.namespace } = metadata;
    const remove = async (): Promise<true> => {
      const live = await liveOf(ports.kube, object);
      if (lockIdOf(live) === lock.id) await ports.kube.delete(apiVersion, kind as RemovableKind, namespace, name);
      return true;
    };
    if (!(await remove().catch(tolerate("forbidden"))))
      ports.report.warn?.(
        `${objectKey(object)} is no longer needed. If your pipeline leaves it, run \`kubectl -n ${namespace} delete ${kind.toLowerCase()} ${name}\``,
      );
    const { secretName, isCA } = (object.spec ?? {}) as { secretName?: string; isCA?: boolean };
    if (isCA && secretName) await releaseIssuedSecret(ports, { namespace, secretName, certificateName: name });
  }
}
