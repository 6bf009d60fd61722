import { isBootstrap, LOCKED, type Lock, markedObjects } from "../../construct/lock";
import { type KubeCluster, managersOf } from "../../engine/driver";
import { type Bootstrap, closedMembers, objectKey } from "../../manifests";

/*
 * With sync waves, PostSync hooks or a health check of Flux, a controller may apply no further commit until all members
 * are ready. But a new member becomes ready only when it is promoted, and that must wait for the stage that closes the
 * bootstrap settings.
 */

const CONTROLLERS = /^(argocd|kustomize-controller)/;

/** Both controllers take fields back from other managers, so this one causes no conflict. */
const BOOTSTRAP_MANAGER = "pulumi-etcd-bootstrap";

export const BLOCKED_SYNC =
  "A member is not ready, so an earlier sync may be waiting for it. With Argo CD, end that sync: `argocd app terminate-op APP`";

export async function hasUnreadyMember(cluster: KubeCluster): Promise<boolean> {
  return (await cluster.allPods()).some(({ ready }) => !ready);
}

/**
 * Writes the lock's bootstrap settings to the cluster, if they are all that is `left` to apply, and only keep members
 * out. Returns whether it did.
 */
export async function closeAhead(cluster: KubeCluster, lock: Lock, left: string[]): Promise<boolean> {
  const wanted = markedObjects(lock).find((each) => isBootstrap(each, lock.spec))!;
  const { apiVersion, kind, metadata, data } = wanted;
  if (left.join() !== objectKey(wanted) || !closedMembers(data as Bootstrap)) return false;
  const live = await cluster.get(apiVersion, kind, metadata.name);
  const hasController = live !== undefined && managersOf(live).some(({ manager }) => CONTROLLERS.test(manager));
  if (!hasController || closedMembers(live.data as Bootstrap) || !(await hasUnreadyMember(cluster))) return false;
  const { name, namespace, annotations = {} } = metadata;
  await cluster.ports.kube.apply(
    { apiVersion, kind, metadata: { name, namespace, annotations: { [LOCKED]: annotations[LOCKED]! } }, data },
    { fieldManager: BOOTSTRAP_MANAGER },
  );
  return true;
}
