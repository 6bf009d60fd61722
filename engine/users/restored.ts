import { describeProblem, qualifiedUsers } from "../../config";
import {
  AUTH_PATH,
  CALL_DEADLINE_MS,
  type Cluster,
  FatalError,
  isOnHosts,
  isOnKubernetes,
  makeSecret,
  Refusal,
  readUser,
  showsCertificates,
} from "../cluster";
import { displayText } from "../plan";
import type { AccountChange, Accounts, EtcdUser, MemberAddress } from "../ports";
import { wantedAccounts } from "./accounts";
import { ownUserSteps, strangerSteps } from "./cloned";
import { accountStep, accountSteps, administratorSteps, dropSteps, qualifiedSteps } from "./steps";

/** Facts about the cluster that a snapshot does not contain. */
export interface CurrentAccounts {
  /** Whether authentication is on now. */
  wasOn: boolean;
  /** Users that updates have deleted. */
  deleted: string[];
  /** Whether the snapshot is another cluster's. */
  isClone: boolean;
}

/**
 * Applies the config's users and passwords to restored data, before any client can reach it. `root` is the address of
 * the etcd that runs on that data. Returns descriptions of the changes.
 */
export function restoreAccounts(cluster: Cluster, root: MemberAddress, current: CurrentAccounts): Promise<string[]> {
  const { etcd } = cluster.ports;
  return cluster.retry("the users of the config to be set", async () => {
    const found = await etcd.accounts(root, CALL_DEADLINE_MS);
    const first = current.isClone ? strangerSteps(found) : current.deleted.flatMap((name) => dropSteps(found, name));
    const others = await stepsFor(cluster, afterDeletions(found, first), current).catch((error: Error) => {
      throw error instanceof Refusal ? new FatalError("ETCD_AUTH_FAILED", error.message) : error;
    });
    const steps = [...first, ...others];
    for (const step of steps) await etcd.changeAccounts(root, step, CALL_DEADLINE_MS);
    return [...new Set(steps.map((step) => displayText(accountStep(step))))];
  });
}

function afterDeletions({ on, users, roles }: Accounts, steps: AccountChange[]): Accounts {
  const hasUser = (name: string): boolean => !steps.some((step) => step.kind === "delete-user" && step.user === name);
  const hasRole = (name: string): boolean => !steps.some((step) => step.kind === "delete-role" && step.role === name);
  return {
    on,
    users: Object.fromEntries(
      Object.entries(users).flatMap(([name, has]) => (hasUser(name) ? [[name, has.filter(hasRole)]] : [])),
    ),
    roles: Object.fromEntries(Object.entries(roles).filter(([name]) => hasRole(name))),
  };
}

/** Other users stay as in the snapshot. A snapshot from before authentication was turned on must not open the cluster. */
function rootStepsOnHosts(found: Accounts, root: EtcdUser, { wasOn }: CurrentAccounts): AccountChange[] {
  if (!found.on && !wasOn) return [];
  return [...administratorSteps(found, root), ...(found.on ? [] : [{ kind: "enable" } as const])];
}

async function stepsFor(cluster: Cluster, found: Accounts, current: CurrentAccounts): Promise<AccountChange[]> {
  const { auth, namespace } = cluster.spec;
  const qualified = qualifiedUsers(cluster.spec);
  const root = isOnHosts(cluster) ? cluster.ports.root : undefined;
  if (root) return rootStepsOnHosts(found, root, current);
  if (!auth && (!found.on || showsCertificates(cluster.spec)))
    return [
      ...(current.isClone && found.on ? ownUserSteps(cluster.spec, found) : []),
      ...qualifiedSteps(found, qualified),
    ];
  const rule = "is required, because etcd's authentication is on in this data";
  if (!isOnKubernetes(cluster))
    throw new FatalError(
      "ETCD_AUTH_FAILED",
      describeProblem({ path: "etcd:rootPassword", rule, fix: "Pass any password, which the restore then sets" }),
    );
  const { ports, spec } = cluster;
  if (!auth) {
    const fix = `Name a Secret with any password, which the restore then sets: ${makeSecret(spec.namespace)}`;
    throw new FatalError("ETCD_AUTH_FAILED", describeProblem({ path: AUTH_PATH, rule, fix }));
  }
  const own = await readUser(ports, namespace, auth);
  const { wanted } = await wantedAccounts(ports, spec, own, {});
  // A snapshot from before authentication was turned on must not open the cluster to everybody.
  const enabled = auth.enabled ?? (found.on || current.wasOn);
  // If the config lists a deleted user, the end of the update refuses to create it.
  const accounts = wanted.accounts.filter(({ name }) => !current.deleted.includes(name));
  const steps = [
    ...(enabled ? administratorSteps(found, own) : []),
    ...accountSteps(found, { ...wanted, accounts, enabled: undefined, qualified: [] }),
  ];
  return [
    ...steps,
    ...qualifiedSteps(found, qualified, steps),
    ...(enabled === found.on ? [] : [{ kind: enabled ? "enable" : "disable" } as const]),
  ];
}
