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
  ROOT,
  readUser,
  showsCertificates,
} from "../cluster";
import { displayText } from "../plan";
import type { AccountChange, Accounts, EtcdUser, MemberAddress } from "../ports";
import { wantedAccounts } from "./accounts";
import { accountStep, accountSteps, administratorSteps, qualifiedSteps } from "./steps";

/** Facts about the cluster that a snapshot does not contain. */
export interface CurrentAccounts {
  /** Whether authentication is on now. */
  wasOn: boolean;
  /** Users that updates have deleted. */
  deleted: string[];
}

/**
 * Applies the config's users and passwords to restored data, before any client can reach it. `root` is the address of
 * the etcd that runs on that data. Returns descriptions of the changes.
 */
export function restoreAccounts(cluster: Cluster, root: MemberAddress, current: CurrentAccounts): Promise<string[]> {
  const { etcd } = cluster.ports;
  return cluster.retry("the users of the config to be set", async () => {
    const steps = await stepsFor(cluster, await etcd.accounts(root, CALL_DEADLINE_MS), current).catch(
      (error: Error) => {
        throw error instanceof Refusal ? new FatalError("ETCD_AUTH_FAILED", error.message) : error;
      },
    );
    for (const step of steps) await etcd.changeAccounts(root, step, CALL_DEADLINE_MS);
    return steps.map((step) => displayText(accountStep(step)));
  });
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
  if (!auth && (!found.on || showsCertificates(cluster.spec))) return qualifiedSteps(found, qualified);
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
  const kept = [ROOT, own.name, ...wanted.accounts.map(({ name }) => name)];
  const dropped = current.deleted.filter((name) => !kept.includes(name));
  const steps = [
    ...(enabled ? administratorSteps(found, own) : []),
    ...accountSteps(found, { ...wanted, enabled: undefined, dropped, qualified: [] }),
  ];
  const staying = qualified.filter(({ name, short }) => !dropped.includes(name) && !dropped.includes(short));
  return [
    ...steps,
    ...qualifiedSteps(found, staying, steps),
    ...(enabled === found.on ? [] : [{ kind: enabled ? "enable" : "disable" } as const]),
  ];
}
