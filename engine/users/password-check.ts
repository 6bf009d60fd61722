import { CALL_DEADLINE_MS, type Observation } from "../cluster";
import type { EtcdUser } from "../ports";

/**
 * Signs in to find out whether etcd has this password, because setting even the same one invalidates tokens.
 * Authentication must be on. `impossible` means that the user was created without a password, so etcd ignores any that
 * is set.
 */
export async function checkPassword(
  { cluster, pods }: Pick<Observation, "cluster" | "pods">,
  user: EtcdUser,
): Promise<"same" | "other" | "impossible"> {
  const { denied, lacksRole, takesNoPassword } = await cluster.askAny(pods, (address) =>
    cluster.ports.etcd.authentication({ ...address, user }, CALL_DEADLINE_MS),
  );
  if (takesNoPassword) return "impossible";
  return denied && !lacksRole ? "other" : "same";
}
