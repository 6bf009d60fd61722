import {
  applicationOf,
  certificateOf,
  type EtcdSpec,
  keyName,
  type LeafSpec,
  ownCertificates,
  type PermissionSpec,
  qualifiedUsers,
  roleOf,
  type UserSpec,
} from "../../../config";
import type { VisibleClient } from "../../applications";
import { commonNameOf } from "../../x509";
import { type Cause, isClient } from "./cause";
import { certificatesOfPod } from "./known-clients";

/** Lockouts caused by changes to etcd's users. A config without a user list says nothing about any user. */
export function userCauses(previous: EtcdSpec, spec: EtcdSpec): Cause[] {
  const { auth } = spec;
  if (!auth || auth.enabled === false) return [];
  if (auth.enabled && !previous.auth?.enabled) return [loginCause(previous, spec)];
  if (!auth.users || previous.auth?.enabled === false) return [];
  const narrowed = (previous.auth?.users ?? []).flatMap((user) => narrowedCauses(user, previous, spec));
  return [...narrowed, ...renamedCauses(previous, spec)];
}

function loginCause(previous: EtcdSpec, spec: EtcdSpec): Cause {
  const { users } = spec.auth!;
  // A pod keeps using its old certificate unless the update makes it load the new one.
  const shown = (leaf: LeafSpec, keepsUp: boolean): LeafSpec =>
    keepsUp || previous.tls?.secrets ? leaf : (certificateOf(previous.tls, leaf.alias) ?? leaf);
  const signsIn = (client: VisibleClient): boolean =>
    hasPassword(client, spec) || client.leaves.some((leaf) => !users || mayHaveUser(shown(leaf, client.keepsUp), spec));
  return {
    kind: "user/login",
    change: "etcd starts requiring a user",
    victims: "clients that do not sign in",
    fix: `leave \`${keyName("auth.enabled")}\` out until each has a user in \`${keyName("auth.users")}\``,
    hits: async (client) => !signsIn(client) && (await isClient(client)),
    proves: async (client) =>
      !(await certificatesOfPod(client)).some(({ pem }) => !users || isUser(commonNameOf(pem), spec)),
    // An application without a common name has a password.
    entries: (spec.tls?.clients ?? [])
      .filter((leaf) => users && leaf.commonName && certificateOf(previous.tls, leaf.alias) && !mayHaveUser(leaf, spec))
      .map(({ alias }) => alias),
    isJudgedByPods: true,
    isUncertain: true,
  };
}

function hasPassword({ secrets }: VisibleClient, { auth }: EtcdSpec): boolean {
  return [auth!, ...(auth!.users ?? [])].some(({ secretName }) => secretName && secrets.includes(secretName));
}

function narrowedCauses(before: UserSpec, previous: EtcdSpec, spec: EtcdSpec): Cause[] {
  const { name, secretName } = before;
  const after = spec.auth!.users!.find((user) => user.name === name);
  const lost = before.permissions.filter((permission) => !isGranted(permission, after?.permissions ?? []));
  if (after && lost.length === 0) return [];
  // A pod keeps using its old certificate unless the update makes it load the new one.
  const shows = ({ leaves, keepsUp }: VisibleClient): boolean =>
    leaves.some(({ alias }) =>
      [spec, ...(keepsUp ? [] : [previous])].some((each) => userOf(certificateOf(each.tls, alias), each) === name),
    );
  // A user that gives way to one that nobody can sign in as was renamed without its certificate.
  const entries = (spec.tls?.clients ?? []).filter((leaf) => userOf(leaf, spec) === name).map(({ alias }) => alias);
  const isMisspelt = !after && entries.length > 0 && hasUnreachableUser(previous, spec);
  const keys = lost.map(({ access, prefix, key }) => `${access} on ${JSON.stringify(prefix ?? key)}`).join(", ");
  return [
    {
      kind: `user/${name}/permissions`,
      change: after ? `the user ${name} loses ${keys}` : `the user ${name} is deleted`,
      victims: `clients that sign in as ${name}`,
      fix: `keep \`${keyName("auth.users")}[${name}]\` as it was, as long as they need it`,
      hits: (client) => shows(client) || (secretName !== undefined && client.secrets.includes(secretName)),
      isAsked: !isMisspelt,
      entries: isMisspelt ? entries : [],
      isUncertain: after !== undefined,
    },
  ];
}

/** Whether a new user has neither a password nor a certificate of the cluster. */
function hasUnreachableUser(previous: EtcdSpec, spec: EtcdSpec): boolean {
  const known = [
    ...(previous.auth?.users ?? []).map(({ name }) => name),
    ...ownCertificates(spec.tls).map((leaf) => userOf(leaf, spec)),
  ];
  return spec.auth!.users!.some(({ name, secretName }) => !secretName && !known.includes(name));
}

function isGranted({ access, prefix, key }: PermissionSpec, granted: PermissionSpec[]): boolean {
  const covering = granted.filter((each) =>
    each.prefix === undefined ? each.key === key : (prefix ?? key!).startsWith(each.prefix),
  );
  const needed = access === "readwrite" ? ["read", "write"] : [access];
  return needed.every((right) => covering.some((each) => each.access === right || each.access === "readwrite"));
}

/** Lockouts from certificates whose new common name matches no user. */
function renamedCauses(previous: EtcdSpec, spec: EtcdSpec): Cause[] {
  return ownCertificates(spec.tls).flatMap((leaf): Cause[] => {
    const before = userOf(certificateOf(previous.tls, leaf.alias), previous);
    if (roleOf(leaf.alias) !== "client" || !before || before === userOf(leaf, spec) || mayHaveUser(leaf, spec))
      return [];
    return [
      {
        kind: `user/${leaf.alias}/name`,
        change: `the certificate in Secret ${leaf.secretName} no longer names the user ${before}, nor another of \`${keyName("auth.users")}\``,
        victims: `clients that sign in with the certificate in Secret ${leaf.secretName}`,
        fix: `keep its commonName${leaf.commonName ? `, or add the user ${leaf.commonName}` : " until they have a password"}`,
        hits: ({ leaves }) => leaves.some(({ alias }) => alias === leaf.alias),
        proves: (client) => !hasPassword(client, spec),
        entries: applicationOf(leaf.alias) && leaf.commonName ? [leaf.alias] : [],
        isJudgedByPods: true,
        isUncertain: true,
      },
    ];
  });
}

/** The config does not know the common names of `tls.secrets`. */
function mayHaveUser(leaf: LeafSpec, spec: EtcdSpec): boolean {
  const isSupplied = spec.tls?.secrets && certificateOf(spec.tls, leaf.alias)?.secretName === leaf.secretName;
  return Boolean(isSupplied) || isUser(userOf(leaf, spec), spec);
}

function isUser(name: string | undefined, spec: EtcdSpec): boolean {
  return name === "root" || (spec.auth!.users ?? []).some((user) => user.name === name);
}

/** The configured user whose permissions a certificate has. */
function userOf(leaf: LeafSpec | undefined, spec: EtcdSpec): string | undefined {
  return qualifiedUsers(spec).find(({ name }) => name === leaf?.commonName)?.short ?? leaf?.commonName;
}
