import type { EtcdUser, LivePod } from "../ports";
import { CALL_DEADLINE_MS, type Cluster } from "./cluster";
import { ROOT } from "./etcd-user";

/**
 * Whether etcd still has the previous password of the update's own user. `pods`: the members to query, of which one must
 * respond.
 */
export function hasFormerPassword(cluster: Cluster, pods: LivePod[]): Promise<boolean> {
  return rejectsPassword(cluster, pods, ({ formerPassword }) => formerPassword !== undefined);
}

/** Like `hasFormerPassword`, but also if the update gets in with root's certificate instead of the previous password. */
export function hasOtherPassword(cluster: Cluster, pods: LivePod[]): Promise<boolean> {
  return rejectsPassword(cluster, pods, (user) => user.formerPassword !== undefined || user.orCertificate === true);
}

async function rejectsPassword(
  cluster: Cluster,
  pods: LivePod[],
  hasOtherWay: (user: EtcdUser) => boolean,
): Promise<boolean> {
  if (!cluster.spec.auth) return false;
  return cluster.askAny(pods, async (address) => {
    if (address.user?.name !== ROOT || !hasOtherWay(address.user)) return false;
    const user = { name: ROOT, password: address.user.password };
    return (await cluster.ports.etcd.authentication({ ...address, user }, CALL_DEADLINE_MS)).denied !== undefined;
  });
}
