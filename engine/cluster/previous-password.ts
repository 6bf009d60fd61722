import type { LivePod } from "../ports";
import { CALL_DEADLINE_MS, type Cluster } from "./cluster";
import { ROOT } from "./etcd-user";

/**
 * Whether etcd still has the previous password of the update's own user. The update changes that password last. `pods`:
 * the members to query, of which one must respond.
 */
export async function hasFormerPassword(cluster: Cluster, pods: LivePod[]): Promise<boolean> {
  if (!cluster.spec.auth) return false;
  return cluster.askAny(pods, async (address) => {
    if (address.user?.formerPassword === undefined || address.user.name !== ROOT) return false;
    const { formerPassword: _, ...user } = address.user;
    return (await cluster.ports.etcd.authentication({ ...address, user }, CALL_DEADLINE_MS)).denied !== undefined;
  });
}
