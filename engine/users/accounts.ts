import {
  type AuthSpec,
  type CodedProblem,
  type EtcdSpec,
  type PermissionSpec,
  qualifiedName,
  qualifiedUsers,
  type UserSpec,
} from "../../config";
import {
  CALL_DEADLINE_MS,
  Cluster,
  hasOtherPassword,
  observe,
  Refusal,
  ROOT,
  readVersionedUser,
  refuse,
} from "../cluster";
import type { PlanStep } from "../plan";
import type { AccountChange, Accounts, EtcdUser, KubePorts, Permission } from "../ports";
import { prefixRange } from "../ports";
import { refuseDeleted, rememberDeleted } from "./deleted";
import { verifyEnabled } from "./enabling";
import { outlivedByWatches } from "./losses";
import { endingWatches } from "./open-watches";
import { checkPassword } from "./password-check";
import { changedInEtcd, maySetRoot, readRoot } from "./root-password";
import { noteStaleTokens, readStaleTokens, renewTokens } from "./stale-tokens";
import { type Account, accountStep, accountSteps, merged, type Wanted } from "./steps";
import { findTokenLoss, type TokenLoss } from "./token-loss";

/** No accounts: the state of a cluster that does not exist yet. */
const NONE: Accounts = { on: false, users: {}, roles: {} };

/** By user, the version of the Secret from which the password was last set. A new password implies a new version. */
export type SecretVersions = Record<string, string>;

/** The state that the last update left behind. */
export interface LastAccounts {
  spec?: EtcdSpec | undefined;
  secrets?: SecretVersions | undefined;
  /** The users to delete, if already known. Defaults to the users in `spec` that have been removed from the list. */
  dropped?: string[] | undefined;
}

export interface AccountPlan {
  live: Accounts;
  /** The steps that are left. */
  steps: AccountChange[];
  /** The current versions of the Secrets. */
  secrets: SecretVersions;
  /** Users that have a Secret, but for which etcd accepts no password. */
  passwordless: string[];
  /** The passwords in the Secrets, by user. */
  passwords: Record<string, string>;
  tokenLoss: (steps: PlanStep[]) => Promise<TokenLoss>;
  /** Runs one step. */
  change: (step: AccountChange) => Promise<void>;
}

/** For a prediction: a user whose Secret the program has yet to create is treated as having no password. */
type Extent = "as far as known";

/** Compares what etcd has with what the config asks for. Throws `Refusal` if a Secret cannot be used. */
export async function planAccounts(
  ports: KubePorts,
  spec: EtcdSpec,
  last: LastAccounts,
  extent?: Extent,
): Promise<AccountPlan> {
  const root = await readRoot(ports, spec);
  const { wanted, secrets } = await wantedAccounts(ports, spec, root, last, extent);
  const observation = await observe(new Cluster(ports, spec));
  const { cluster, workload, pods } = observation;
  const live = workload
    ? await cluster.askAny(pods, (address) => ports.etcd.accounts(address, CALL_DEADLINE_MS))
    : NONE;
  await refuseDeleted(observation, live);
  wanted.root.isNew = live.on && (await hasOtherPassword(cluster, pods));
  if (wanted.root.isNew && !maySetRoot(root, last.secrets)) refuse([changedInEtcd(spec)]);
  if (root.version !== undefined) secrets[ROOT] = root.version;
  const passwordless: string[] = [];
  // One at a time, because each check costs the member a bcrypt computation.
  for (const account of live.on ? wanted.accounts : []) {
    const { name, password, isNew } = account;
    if (!isNew || password === undefined || !live.users[name]) continue;
    const found = await checkPassword(observation, { name, password });
    account.isNew = found === "other";
    if (found === "impossible") passwordless.push(name);
  }
  // Forget their versions, so that the next preview checks again and repeats its warning.
  for (const name of passwordless) delete secrets[name];
  const tokenLoss = (steps: PlanStep[]): Promise<TokenLoss> =>
    findTokenLoss(observation, { spec, previous: last.spec }, steps);
  const change = (step: AccountChange) =>
    cluster.askAny(pods, (address) => ports.etcd.changeAccounts(address, step, CALL_DEADLINE_MS));
  const passwords = Object.fromEntries(
    wanted.accounts.flatMap(({ name, password }) => (password ? [[name, password]] : [])),
  );
  return { live, steps: accountSteps(live, wanted), secrets, passwordless, passwords, tokenLoss, change };
}

/** Runs the steps in order, and reports each. An interrupted update resumes from etcd's current state. */
export async function settleAccounts(ports: KubePorts, spec: EtcdSpec, last: LastAccounts): Promise<SecretVersions> {
  const { live, steps, secrets, passwords, tokenLoss, change } = await planAccounts(ports, spec, last);
  const cluster = new Cluster(ports, spec);
  const report = (step: PlanStep): void => ports.report.step({ step });
  const planned = steps.map(accountStep);
  await noteStaleTokens(cluster, planned.flatMap((await tokenLoss(planned)).hitBy));
  await rememberDeleted(cluster, live, steps);
  const changeAll = async (): Promise<void> => {
    for (const step of steps) {
      await change(step);
      report(accountStep(step));
    }
  };
  // Such steps are left only if a Secret has changed during the update, or the members did not answer earlier.
  if (outlivedByWatches(live, steps)) {
    await endingWatches(cluster, changeAll);
    ports.report.warn?.("open watches keep the access that was removed. Update again, which restarts the members");
  } else await changeAll();
  await verifyEnabled(cluster, steps, { passwords, change });
  await renewTokens(cluster, (await readStaleTokens(cluster)).sort(), report);
  return secrets;
}

export async function wantedAccounts(
  ports: KubePorts,
  spec: EtcdSpec,
  root: EtcdUser,
  last: LastAccounts,
  extent?: Extent,
): Promise<{ wanted: Wanted; secrets: SecretVersions }> {
  const { namespace, auth } = spec;
  const { enabled, users = [] } = auth!;
  if (enabled && root.name !== ROOT) refuse([otherRoot(auth!, root.name)]);
  const secrets: SecretVersions = {};
  const accounts: Account[] = [];
  for (const user of users) {
    const { version, ...account } = await readAccount(ports, namespace, user).catch((error: Error) => {
      if (!extent || !(error instanceof Refusal)) throw error;
      return readAccount(ports, namespace, { name: user.name, permissions: user.permissions });
    });
    if (version !== undefined) secrets[user.name] = version;
    accounts.push({ ...account, isNew: version !== last.secrets?.[user.name] });
  }
  const [dropped, qualified] = [goneUsers(spec, last), qualifiedUsers(spec)];
  return { wanted: { enabled, root: { password: root.password }, accounts, dropped, qualified }, secrets };
}

/** The users to delete. Like its certificates, a qualified name outlives `tls.qualifiedNamesOnly`, but it goes with its user. */
export function goneUsers(spec: EtcdSpec, last: LastAccounts): string[] {
  const gone = last.dropped ?? droppedUsers(last.spec?.auth, spec.auth);
  const listed = (spec.auth?.users ?? []).map(({ name }) => name);
  return [
    ...new Set([...gone.map((name) => qualifiedName(spec, name)).filter((name) => !listed.includes(name)), ...gone]),
  ];
}

export function permissionsOf({ permissions }: UserSpec): Permission[] {
  return merged(permissions.map(rangeOf));
}

/** Also returns the version of the user's Secret, if there is one. */
export async function readAccount(
  ports: KubePorts,
  namespace: string,
  user: UserSpec,
): Promise<Omit<Account, "isNew"> & { version: string | undefined }> {
  const { password, version } = (await readSecret(ports, namespace, user)) ?? {};
  return { name: user.name, password, permissions: permissionsOf(user), version };
}

/** Users that were taken out of the list. Without a list, the config says nothing about any user. */
export function droppedUsers(before: AuthSpec | undefined, now: AuthSpec | undefined): string[] {
  const names = now?.users?.map(({ name }) => name);
  return names ? (before?.users ?? []).map(({ name }) => name).filter((name) => !names.includes(name)) : [];
}

function otherRoot({ secretName: value }: AuthSpec, name: string): CodedProblem {
  return {
    code: "ETCD_AUTH_FAILED",
    path: "etcd:auth.secretName",
    value,
    rule: `must have the user ${ROOT} to turn authentication on, which etcd requires, and has ${name}`,
    fix: `Write ${ROOT} as its username`,
  };
}

/** Undefined if the user has no Secret. */
async function readSecret(ports: KubePorts, namespace: string, { name, secretName }: UserSpec) {
  if (secretName === undefined) return undefined;
  const path = `etcd:auth.users[${name}].secretName`;
  const user = await readVersionedUser(ports, namespace, { name, secretName }, path);
  if (user.name !== name) {
    const rule = `has the username ${user.name} instead of ${name}`;
    const fix = "Correct the name in the config or in the Secret";
    refuse([{ code: "ETCD_AUTH_FAILED", path, value: secretName, rule, fix }]);
  }
  return user;
}

function rangeOf({ access, prefix = "", key }: PermissionSpec): Permission {
  return { access, ...(key === undefined ? prefixRange(prefix) : { key, rangeEnd: "" }) };
}
