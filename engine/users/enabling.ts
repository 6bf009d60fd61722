import { keyName } from "../../config";
import { deleteUserCommand, FatalError, type KubeCluster, observe } from "../cluster";
import type { AccountChange } from "../ports";
import { checkPassword } from "./password-check";

/**
 * While authentication is off, etcd pretends to set the password of a user that was created without one. So if `steps`
 * have turned it on, and such a user has no other way to sign in, this turns it off again and throws `FatalError`.
 */
export async function verifyEnabled(
  cluster: KubeCluster,
  steps: AccountChange[],
  { passwords, change }: Enabled,
): Promise<void> {
  if (!steps.some(({ kind }) => kind === "enable") || cluster.spec.tls?.client.auth === "required") return;
  const isCreated = (name: string): boolean => steps.some((step) => step.kind === "add-user" && step.user === name);
  const older = Object.entries(passwords).filter(([name]) => !isCreated(name));
  if (older.length === 0) return;
  const observation = await observe(cluster);
  const names: string[] = [];
  for (const [name, password] of older)
    if ((await checkPassword(observation, { name, password })) === "impossible") names.push(name);
  if (names.length === 0) return;
  await change({ kind: "disable" });
  const commands = names.map(deleteUserCommand).join(", ");
  throw new FatalError(
    "ETCD_AUTH_FAILED",
    `authentication stays off, because ${names.join(", ")} could not sign in: etcd accepts no password for a user that was created without one. Run ${commands} and update again, which creates ${keyName("auth.users")} with their passwords`,
  );
}

interface Enabled {
  /** By user. */
  passwords: Record<string, string>;
  change: (step: AccountChange) => Promise<void>;
}
