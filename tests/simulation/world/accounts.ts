import { type AccountChange, type Accounts, Failure } from "../../../engine/ports";
import type { Content } from "./data/content";

/** The users and roles of etcd's own authentication: the same on every member. */
export class SimulatedAccounts {
  known: Omit<Accounts, "on"> = { users: {}, roles: {} };
  passwords: Record<string, string | undefined> = {};

  /** The users that were created without a password. etcd ignores any that is set later. */
  private readonly passwordless = new Set<string>();

  takesNoPassword(user: string): boolean {
    return user in this.known.users && this.passwordless.has(user);
  }

  load({ accounts: { users, roles }, passwords }: Content): void {
    this.known = structuredClone({ users, roles });
    this.passwords = { ...passwords };
  }

  /** etcd refuses what it has already, and what refers to something that it does not have. */
  change(change: AccountChange): void {
    const { users, roles } = this.known;
    const known = (where: object, name: string) => {
      if (!(name in where)) throw new Failure("no-answer", `etcdserver: ${name} not found`);
    };
    switch (change.kind) {
      case "add-role":
        if (roles[change.role]) throw new Failure("no-answer", "etcdserver: role name already exists");
        roles[change.role] = [];
        return;
      case "delete-role":
        known(roles, change.role);
        delete roles[change.role];
        for (const name of Object.keys(users)) users[name] = users[name]!.filter((role) => role !== change.role);
        return;
      case "grant":
      case "revoke": {
        known(roles, change.role);
        const { key, rangeEnd } = change.permission;
        const others = roles[change.role]!.filter((each) => each.key !== key || each.rangeEnd !== rangeEnd);
        roles[change.role] = change.kind === "grant" ? [...others, change.permission] : others;
        return;
      }
      case "add-user":
        if (users[change.user]) throw new Failure("no-answer", "etcdserver: user name already exists");
        users[change.user] = [];
        this.passwordless[change.password ? "delete" : "add"](change.user);
        this.passwords[change.user] = change.password;
        return;
      case "set-password":
        known(users, change.user);
        if (!this.passwordless.has(change.user)) this.passwords[change.user] = change.password;
        return;
      case "give-role":
        known(users, change.user);
        known(roles, change.role);
        if (!users[change.user]!.includes(change.role)) users[change.user]!.push(change.role);
        return;
      case "delete-user":
        known(users, change.user);
        delete users[change.user];
        return;
      case "enable":
        if (!users.root?.includes("root"))
          throw new Failure("no-answer", "etcdserver: root user does not have root role");
    }
  }
}
