import { qualifiedName } from "./names";
import { applicationOf, ownCertificates } from "./source";
import type { EtcdSpec } from "./types";

/** etcd uses the common name as the user name. `name` is the user `short`, qualified by `tls.qualifiedNamesOnly`. */
export interface QualifiedUser {
  name: string;
  short: string;
}

/** Excludes users that `auth.users` already lists by their full name. */
export function qualifiedUsers(spec: EtcdSpec): QualifiedUser[] {
  if (!spec.tls?.qualifiedNamesOnly) return [];
  const listed = (spec.auth?.users ?? []).map(({ name }) => name);
  const all = ownCertificates(spec.tls).flatMap(({ alias, commonName: name }) => {
    const short = applicationOf(alias) ?? (alias === "client" ? "root" : alias === "server" ? spec.name : alias);
    return name === qualifiedName(spec, short) && !listed.includes(name) ? [{ name, short }] : [];
  });
  return [...new Map(all.map((user) => [user.name, user])).values()];
}
