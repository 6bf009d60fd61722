import { certificateOf, type EtcdSpec, type UserSpec } from "../../config";
import { declaredWorkloads, readApplications } from "../applications";
import { type KubeCluster, Refusal } from "../cluster";
import type { AccountChange, Accounts } from "../ports";
import { readAccount } from "./accounts";
import { userNamesOf } from "./names";
import { type Account, stepsFor } from "./steps";

/**
 * The users that clients need before the update ends: the users of workloads that it restarts, whether by certificate
 * or by password, and the new common names of certificates, which any pod may read as soon as they are issued.
 */
export async function neededAccounts(cluster: KubeCluster, previous: EtcdSpec | undefined): Promise<Account[]> {
  const { spec } = cluster;
  const users = spec.auth?.users ?? [];
  if (users.length === 0) return [];
  const applications = await readApplications(cluster);
  const renamed = (spec.tls?.clients ?? []).filter(({ alias, commonName }) => {
    const before = certificateOf(previous?.tls, alias);
    return before !== undefined && before.commonName !== commonName;
  });
  const declared = declaredWorkloads(spec).map(({ alias }) => certificateOf(spec.tls, alias)!);
  const leaves = [...renamed, ...declared, ...applications.flatMap(({ leaves }) => leaves)];
  const names = leaves.flatMap(({ commonName }) => userNamesOf(spec, commonName));
  const secrets = applications.flatMap(({ secrets }) => secrets);
  const needed = users.filter(({ name, secretName = "" }) => names.includes(name) || secrets.includes(secretName));
  return (await Promise.all(needed.map((user) => unlessMissing(cluster, user)))).flat();
}

/** The program may create a user's Secret later. If it does not, the Authentication resource reports that. */
export async function unlessMissing({ ports, spec }: KubeCluster, user: UserSpec): Promise<Account[]> {
  try {
    const { version: _, ...account } = await readAccount(ports, spec.namespace, user);
    return [{ ...account, isNew: false }];
  } catch (error) {
    if (error instanceof Refusal && error.problems.every(({ missing }) => missing)) return [];
    throw error;
  }
}

/** The steps for an account that take no access away from pods that are still running. */
export function addingSteps(live: Accounts, account: Account): AccountChange[] {
  return stepsFor(live, account).flatMap((step): AccountChange[] => {
    if (step.kind !== "grant") return step.kind === "revoke" ? [] : [step];
    const { key, rangeEnd, access } = step.permission;
    const replaced = live.roles[step.role]?.find((each) => each.key === key && each.rangeEnd === rangeEnd);
    return replaced && access !== "readwrite" ? [] : [step];
  });
}
