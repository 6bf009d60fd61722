import { early, type KubeCluster } from "../cluster";
import { may } from "../data";
import type { RbacPermission } from "../ports";

/**
 * Returns undefined if the user lacks one of these optional permissions. The read and the permission check run in
 * parallel, because a restart waits for the result.
 */
export async function ifAllowed<T>(
  cluster: KubeCluster,
  permissions: RbacPermission[],
  read: () => Promise<T>,
): Promise<T | undefined> {
  const reading = early(read());
  return (await may(cluster, ...permissions)) ? reading : undefined;
}
