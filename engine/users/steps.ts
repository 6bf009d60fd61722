import { isDeepStrictEqual } from "node:util";
import type { QualifiedUser } from "../../config";
import { ROOT } from "../cluster";
import { effectOf, type PlanStep } from "../plan";
import type { AccountChange, Accounts, EtcdUser, Permission } from "../ports";

/** A user that the config maintains, with a role of the same name. */
export interface Account {
  name: string;
  /** Absent if the user presents a client certificate with this common name instead. */
  password?: string | undefined;
  /** Whether the password may differ from the one that etcd has. */
  isNew: boolean;
  permissions: Permission[];
}

/** The authentication state that the config asks for. */
export interface Wanted {
  /** Absent to leave authentication as it is. */
  enabled?: boolean | undefined;
  root: Pick<Account, "password"> & Partial<Pick<Account, "isNew">>;
  accounts: Account[];
  /** Users that were removed from the config. */
  dropped: string[];
  qualified?: QualifiedUser[];
}

/**
 * The changes that turn the live accounts into the wanted ones. Users and roles are created before authentication is
 * turned on, so that no client whose user is in the config is rejected.
 */
export function accountSteps(
  live: Accounts,
  { enabled, root, accounts, dropped, qualified = [] }: Wanted,
): AccountChange[] {
  const turnsOff = enabled === false && live.on;
  const turnsOn = enabled === true && !live.on;
  const own = [
    ...(turnsOn || (live.on && root.isNew) ? rootSteps(live, root) : []),
    ...accounts.flatMap((account) => stepsFor(live, account)),
  ];
  const kept = qualified.filter(({ short }) => !dropped.includes(short));
  return [
    ...(turnsOff ? [{ kind: "disable" } as const] : []),
    ...own,
    ...qualifiedSteps(live, kept, own),
    ...dropped.flatMap((name) => dropSteps(live, name)),
    ...(turnsOn ? [{ kind: "enable" } as const] : []),
  ];
}

/** Gives each qualified name the roles that its short name has after the `before` steps. */
export function qualifiedSteps(live: Accounts, users: QualifiedUser[], before: AccountChange[] = []): AccountChange[] {
  return users.flatMap(({ name: user, short }): AccountChange[] => {
    const coming = before.flatMap((step) => (step.kind === "give-role" && step.user === short ? [step.role] : []));
    const roles = [...(live.users[short] ?? []), ...coming].filter((role) => !live.users[user]?.includes(role));
    const grants = roles.map((role) => ({ kind: "give-role", user, role }) as const);
    return grants.length === 0 || live.users[user] ? grants : [{ kind: "add-user", user }, ...grants];
  });
}

/** Always sets the password: while authentication is off, there is no way to check whether etcd already has it. */
function rootSteps(live: Accounts, { password }: Wanted["root"]): AccountChange[] {
  return [...addRole(live, ROOT), ...userSteps(live, { name: ROOT, password, isNew: true })];
}

/** Makes the update's own user an administrator with this password. etcd requires the root user in addition. */
export function administratorSteps(live: Accounts, { name, password }: EtcdUser): AccountChange[] {
  if (name === ROOT) return rootSteps(live, { password });
  return [...rootSteps(live, {}), ...userSteps(live, { name, password, isNew: true }, ROOT)];
}

export function stepsFor(live: Accounts, account: Account): AccountChange[] {
  const { name, permissions } = account;
  return [...addRole(live, name), ...permissionSteps(live, name, permissions), ...userSteps(live, account)];
}

export function permissionSteps(live: Accounts, role: string, permissions: Permission[]): AccountChange[] {
  const has = live.roles[role] ?? [];
  const surplus = has.filter((each) => !permissions.some((wanted) => sameRange(wanted, each)));
  const missing = permissions.filter(
    (wanted) => !has.some((each) => sameRange(wanted, each) && each.access === wanted.access),
  );
  return [
    // A grant for the same keys replaces the earlier one.
    ...missing.map((permission) => ({ kind: "grant", role, permission }) as const),
    // Revoke after granting, so that a client whose prefix is widened is never denied.
    ...surplus.map((permission) => ({ kind: "revoke", role, permission }) as const),
  ];
}

function addRole(live: Accounts, role: string): AccountChange[] {
  return live.roles[role] ? [] : [{ kind: "add-role", role }];
}

function userSteps(
  live: Accounts,
  { name, password, isNew }: Omit<Account, "permissions">,
  role = name,
): AccountChange[] {
  const roles = live.users[name];
  return [
    ...(roles ? [] : [{ kind: "add-user", user: name, ...(password !== undefined && { password }) } as const]),
    ...(roles && isNew && password !== undefined ? [{ kind: "set-password", user: name, password } as const] : []),
    ...(roles?.includes(role) ? [] : [{ kind: "give-role", user: name, role } as const]),
  ];
}

export function dropSteps(live: Accounts, name: string): AccountChange[] {
  return [
    ...(live.users[name] ? [{ kind: "delete-user", user: name } as const] : []),
    ...(live.roles[name] ? [{ kind: "delete-role", role: name } as const] : []),
  ];
}

/** Merges permissions for the same range. etcd keeps only one, so two would replace each other in every update. */
export function merged(permissions: Permission[]): Permission[] {
  return permissions.flatMap((permission) => {
    const same = permissions.filter((each) => sameRange(each, permission));
    if (same[0] !== permission) return [];
    return same.every(({ access }) => access === permission.access)
      ? permission
      : { ...permission, access: "readwrite" };
  });
}

function sameRange(a: Permission, b: Permission): boolean {
  return a.key === b.key && a.rangeEnd === b.rangeEnd;
}

/** The changes that are still due after the `earlier` steps. A restore already sets up the config's users. */
export function stepsAfter(earlier: PlanStep[], changes: AccountChange[]): PlanStep[] {
  const restores = earlier.some((step) => effectOf(step) === "replace-data");
  return changes
    .filter(({ kind }) => !restores || kind === "delete-user" || kind === "delete-role")
    .map(accountStep)
    .filter((step) => !earlier.some((each) => isDeepStrictEqual(each, step)));
}

export function accountStep(change: AccountChange): PlanStep {
  return { during: "users", ...change };
}
