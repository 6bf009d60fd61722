import { type CodedProblem, codedProblem, type EtcdSpec, keyName } from "../../config";
import {
  addUserCommand,
  CALL_DEADLINE_MS,
  type Cluster,
  hasKubernetes,
  type KubeCluster,
  type Observation,
  refuse,
} from "../cluster";
import { type AccountChange, type Accounts, tolerate } from "../ports";
import { changeLedger, readLedger } from "../requests";

/*
 * The key or password of a deleted user may have leaked, so neither an older config nor a snapshot may bring the user
 * back. Only an administrator can, by creating it in etcd: unlike a setting, no revert repeats that.
 */

/** Call this before the changes run. It also forgets the listed users that exist again. */
export async function rememberDeleted(cluster: KubeCluster, live: Accounts, changes: AccountChange[]): Promise<void> {
  // If somebody has deleted the user by hand, only its role is left.
  const deleted = changes.flatMap((change) =>
    change.kind === "delete-user" ? change.user : change.kind === "delete-role" ? change.role : [],
  );
  const back = [
    ...(cluster.spec.auth?.users ?? []).map(({ name }) => name).filter((name) => live.users[name]),
    ...changes.flatMap((change) => (change.kind === "add-user" ? change.user : [])),
  ];
  const { deletedUsers = [] } = await readLedger(cluster, undefined);
  if (deleted.length === 0 && !deletedUsers.some((name) => back.includes(name))) return;
  await changeLedger(cluster, (ledger) => {
    const names = [...new Set([...(ledger.deletedUsers ?? []), ...deleted])].filter((name) => !back.includes(name));
    return { ...ledger, deletedUsers: names.length > 0 ? names : undefined };
  });
}

/** The listed users that an update has deleted, and that `live` lacks. */
export async function deletedButListed(cluster: Cluster, live: Pick<Accounts, "users">): Promise<string[]> {
  const missing = (cluster.spec.auth?.users ?? []).map(({ name }) => name).filter((name) => !live.users[name]);
  if (missing.length === 0) return [];
  const { deletedUsers = [] } = await readLedger(cluster, undefined);
  return missing.filter((name) => deletedUsers.includes(name));
}

/** Throws `Refusal` if the update would create a deleted user again. */
export async function refuseDeleted({ cluster, pods }: Observation, live: Pick<Accounts, "users">): Promise<void> {
  const names = await deletedButListed(cluster, live);
  if (names.length === 0) return;
  const { mustRestart = [] } = await readLedger(cluster, undefined);
  const isUnfinished = pods.some(({ uid }) => mustRestart.includes(uid));
  refuse(names.map((name) => comesBack(cluster.spec, name, isUnfinished)));
}

/** Like `refuseDeleted`, before any change. Members that do not answer may be repaired first, without these users. */
export async function assertNoneComesBack(observation: Observation): Promise<void> {
  const { cluster, pods, workload } = observation;
  if (!hasKubernetes(observation) || (await deletedButListed(cluster, { users: {} })).length === 0) return;
  const live = workload
    ? await cluster
        .askAny(pods, (address) => cluster.ports.etcd.accounts(address, CALL_DEADLINE_MS))
        .catch(tolerate("no-answer"))
    : { users: {} };
  if (live) await refuseDeleted(observation, live);
}

function comesBack({ auth }: EtcdSpec, name: string, isUnfinished: boolean): CodedProblem {
  const hasPassword = auth!.users!.some((user) => user.name === name && user.secretName);
  const command = addUserCommand(name, hasPassword);
  const elsewhere = hasPassword ? "also in its Secret" : "also as the commonName of its certificate";
  const watches = isUnfinished ? ". Its open watches last until an update has restarted the members" : "";
  return codedProblem(
    "ETCD_AUTH_FAILED",
    `auth.users[${name}].name`,
    name,
    `an update has deleted this user, and creating it again would admit every copy of its old key or password${watches}`,
    `If this config is out of date, use the current one. Otherwise remove the user from ${keyName("auth.users")}, or give it another name, ${elsewhere}. If nothing of it has leaked and you want the name back, run ${command} as root on the running cluster, and update again`,
  );
}
