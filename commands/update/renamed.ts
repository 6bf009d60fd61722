import { RENAMED } from "../../construct/kustomize";
import { type Lock, lockIdOf, workloadOf } from "../../construct/lock";
import { FatalError } from "../../engine/driver";
import { type KubePort, tolerate } from "../../engine/ports";
import { type KubeObject, objectKey } from "../../manifests";

/** Throws if the pipeline has applied the lock's workload under another name, as kustomize, Argo CD and Flux can. */
export async function refuseRenamed(kube: KubePort, lock: Lock): Promise<void> {
  const { name, namespace } = lock.spec;
  const { apiVersion, kind } = workloadOf(lock);
  const workloads = await kube.list(apiVersion, kind, namespace).catch(tolerate("forbidden", "not-found"));
  const renamed = workloads?.find((each) => isCopy(each, lock))?.metadata.name;
  if (!renamed) return;
  const copies = await copiesOf(kube, lock, renamed);
  const names = copies.map(({ kind, metadata }) => `${kind.toLowerCase()}/${metadata.name}`);
  throw new FatalError(
    "ETCD_NOT_APPLIED",
    `your pipeline has applied ${kind} ${namespace}/${name} as ${renamed}, but ${RENAMED.why}. ${RENAMED.fix}. Delete the renamed objects first, unless your pipeline prunes them: \`kubectl -n ${namespace} delete ${names.join(" ")}\``,
  );
}

function isCopy(live: KubeObject | undefined, { id, objects }: Lock): boolean {
  return lockIdOf(live) === id && !objects.map(objectKey).includes(objectKey(live!));
}

/** Leaves out the PVC for snapshots, to which a CronJob may have written. */
async function copiesOf(kube: KubePort, lock: Lock, renamed: string): Promise<KubeObject[]> {
  const { name, namespace } = lock.spec;
  // The prefix or the suffix may itself contain the name.
  const starts = [...renamed].flatMap((_, at) => (renamed.startsWith(name, at) ? [at] : []));
  const objects = lock.objects.filter(({ kind }) => kind !== "Namespace" && kind !== "PersistentVolumeClaim");
  const reads = objects.flatMap(({ apiVersion, kind, metadata }) =>
    starts.map((at) => {
      const other = renamed.slice(0, at) + metadata.name + renamed.slice(at + name.length);
      return kube.get(apiVersion, kind, namespace, other).catch(tolerate("forbidden", "not-found"));
    }),
  );
  const found = (await Promise.all(reads)).filter((live) => isCopy(live, lock)) as KubeObject[];
  return [...new Map(found.map((each) => [objectKey(each), each])).values()];
}
