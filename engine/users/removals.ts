import { certificateOf, type EtcdSpec, ownCertificates, roleOf, type UserSpec } from "../../config";
import { declaredWorkloads, readApplications, readVisibleClients } from "../applications";
import { hasOtherPassword, type KubeObservation, Refusal, ROOT } from "../cluster";
import type { AccountChange, Accounts } from "../ports";
import { goneUsers, permissionsOf, readAccount, type SecretVersions } from "./accounts";
import { lostRights } from "./losses";
import { userNamesOf } from "./names";
import { checkPassword } from "./password-check";
import { maySetRoot, readRoot, type VersionedUser } from "./root-password";
import { dropSteps, permissionSteps } from "./steps";

/** Access is removed `first`, unless an application needs it until it has restarted. Then it goes `after moves`. */
export type Moment = "first" | "after moves";

/** The changes that take access away at this moment: old passwords, narrowed permissions and removed users. */
export async function findRemovals(
  observation: KubeObservation,
  live: Accounts,
  {
    previous,
    moment,
    passwords,
  }: { previous: EtcdSpec | undefined; moment: Moment; passwords?: SecretVersions | undefined },
): Promise<AccountChange[]> {
  const { spec, ports } = observation.cluster;
  const own = await readRoot(ports, spec);
  // Only a running workload that reads one of the new config's certificates can move during the update.
  const movable = (moment === "first" ? await readApplications(observation.cluster) : [])
    .filter(({ pods, leaves }) => pods.length > 0 && leaves.length > 0)
    .map(({ ref }) => ref);
  const isDue = (name: string): boolean => moment !== "first" || !previous || !isMoving(name, previous, spec, movable);
  const narrowed = (spec.auth?.users ?? []).filter(
    (user) => isDue(user.name) && lostRights(live.roles[user.name] ?? [], permissionsOf(user)).length > 0,
  );
  return [
    ...goneUsers(spec, { spec: previous })
      .filter((name) => isDue(name) && name !== own.name)
      .flatMap((name) => dropSteps(live, name)),
    ...narrowed.flatMap((user) => permissionSteps(live, user.name, permissionsOf(user))),
    ...(await changedPasswords(observation, live, { own, moment, passwords })),
  ];
}

/** Whether the configs alone show that somebody may no longer read. */
export function readsLess(previous: EtcdSpec | undefined, spec: EtcdSpec): boolean {
  if (!previous?.auth?.enabled || !spec.auth?.users) return false;
  return (previous.auth.users ?? []).some((before) => {
    const after = userIn(spec, before.name);
    return !after || lostRights(permissionsOf(before), permissionsOf(after)).includes("read");
  });
}

/** Whether an application that stays goes from this user to another, or from some of its keys to others. */
function isMoving(name: string, previous: EtcdSpec, spec: EtcdSpec, movable: string[]): boolean {
  const [before, after] = [userIn(previous, name), userIn(spec, name)];
  const aliases = ownCertificates(previous.tls)
    .filter(({ alias, commonName }) => roleOf(alias) === "client" && userNamesOf(previous, commonName).includes(name))
    .map(({ alias }) => alias);
  const workloads = declaredWorkloads(previous).filter(
    ({ alias, ref }) => aliases.includes(alias) && movable.includes(ref),
  );
  if (after)
    return workloads.length > 0 && (!before || lostRights(permissionsOf(after), permissionsOf(before)).length > 0);
  const passesSecretOn = spec.auth!.users!.some(({ secretName }) => secretName && secretName === before?.secretName);
  return (
    passesSecretOn ||
    aliases.some((alias) => {
      const leaf = certificateOf(spec.tls, alias);
      if (!leaf) return workloads.some((each) => each.alias === alias);
      return leaf.commonName !== certificateOf(previous.tls, alias)!.commonName;
    })
  );
}

function userIn({ auth }: EtcdSpec, name: string): UserSpec | undefined {
  return auth?.users?.find((user) => user.name === name);
}

/**
 * Only a Secret that has changed counts, because an administrator may have replaced a leaked password in etcd alone. A pod
 * that reads the Secret keeps using the old password until it restarts.
 */
async function changedPasswords(
  observation: KubeObservation,
  live: Accounts,
  { own, moment, passwords }: { own: VersionedUser; moment: Moment; passwords: SecretVersions | undefined },
): Promise<AccountChange[]> {
  const { cluster, pods } = observation;
  const { auth, namespace } = cluster.spec;
  const changed: { user: string; password: string; waitsFor: string | undefined }[] = [];
  // Without root's old password, no snapshot can be taken until the new one is set.
  if (maySetRoot(own, passwords) && (await hasOtherPassword(cluster, pods)))
    changed.push({ user: ROOT, password: own.password, waitsFor: own.formerPassword && auth!.secretName });
  // One at a time, because each check costs the member a bcrypt computation.
  for (const user of (auth!.users ?? []).filter(
    ({ name, secretName }) => passwords && secretName && live.users[name],
  )) {
    const { name } = user;
    const { password, version } = await readAccount(cluster.ports, namespace, user).catch((error: Error) => {
      // The Authentication resource reports a Secret that cannot be used.
      if (!(error instanceof Refusal)) throw error;
      return { password: undefined, version: undefined };
    });
    if (password === undefined || version === passwords![name]) continue;
    if ((await checkPassword(observation, { name, password })) === "other")
      changed.push({ user: name, password, waitsFor: user.secretName });
  }
  const clients = moment === "first" && changed.length > 0 ? await readVisibleClients(cluster, []) : [];
  return changed
    .filter(({ waitsFor = "" }) => !clients.some(({ secrets }) => secrets.includes(waitsFor)))
    .map(({ user, password }) => ({ kind: "set-password", user, password }));
}
