import type { CallOptions } from "@grpc/grpc-js";
import type { Etcd3, IPermission } from "etcd3";
import type { AccountChange, Accounts, Permission } from "../../ports";

const ACCESS = { Read: "read", Write: "write", Readwrite: "readwrite" } as const;
const TYPES = { read: "Read", write: "Write", readwrite: "Readwrite" } as const;

/** Makes the calls one at a time, because the client library treats a call nested in another as a retry. */
export async function readAccounts({ auth }: Etcd3, options: CallOptions): Promise<Accounts> {
  const { enabled: on } = await auth.authStatus(options);
  const accounts: Accounts = { on, users: {}, roles: {} };
  for (const name of (await auth.userList(options)).users)
    accounts.users[name] = (await auth.userGet({ name }, options)).roles;
  for (const role of (await auth.roleList(options)).roles)
    accounts.roles[role] = (await auth.roleGet({ role }, options)).perm.map(permissionOf);
  return accounts;
}

function permissionOf({ permType, key, range_end: rangeEnd }: IPermission): Permission {
  return { access: ACCESS[permType], key: key.toString(), rangeEnd: rangeEnd.toString() };
}

/** Ignores a change that is already in place, because an update may have made it and lost the response. */
export async function changeAccounts(client: Etcd3, change: AccountChange, options: CallOptions): Promise<void> {
  try {
    await make(client, change, options);
  } catch (error) {
    if (!/etcdserver: (user name|role name) already exists/.test((error as Error).message)) throw error;
  }
}

function make({ auth }: Etcd3, change: AccountChange, options: CallOptions): Promise<unknown> {
  switch (change.kind) {
    case "add-role":
      return auth.roleAdd({ name: change.role }, options);
    case "delete-role":
      return auth.roleDelete({ role: change.role }, options);
    case "grant": {
      const { access, ...range } = buffers(change.permission);
      return auth.roleGrantPermission({ name: change.role, perm: { permType: TYPES[access], ...range } }, options);
    }
    case "revoke": {
      const { access: _, ...range } = buffers(change.permission);
      return auth.roleRevokePermission({ role: change.role, ...range }, options);
    }
    case "add-user": {
      const { user: name, password = "" } = change;
      return auth.userAdd({ name, password, options: { no_password: password === "" } }, options);
    }
    case "set-password":
      return auth.userChangePassword({ name: change.user, password: change.password }, options);
    case "give-role":
      return auth.userGrantRole({ user: change.user, role: change.role }, options);
    case "delete-user":
      return auth.userDelete({ name: change.user }, options);
    case "enable":
      return auth.authEnable(options);
    case "disable":
      return auth.authDisable(options);
  }
}

function buffers({ access, key, rangeEnd }: Permission) {
  return { access, key: Buffer.from(key), range_end: Buffer.from(rangeEnd) };
}
