import { qualifiedName } from "./names";
import { applicationOf, ownCertificates } from "./source";
import type { EtcdSpec } from "./types";

/** etcd takes a common name as the user. `name` is one that `tls.qualifiedNamesOnly` has made of the user `short`. */
export interface QualifiedUser {
  name: string;
  short: string;
}

/** Without those that `auth.users` lists by their full name. */
export function qualifiedUsers(spec: EtcdSpec): QualifiedUser[] {
  if (!spec.tls?.qualifiedNamesOnly) return [];
  const listed = (spec.auth?.users ?? []).map(({ name }) => name);
  const all = ownCertificates(spec.tls).flatMap(({ alias, commonName: name }) => {
    const short = applicationOf(alias) ?? (alias === "client" ? "root" : alias === "server" ? spec.name : alias);
    return name === qualifiedName(spec, short) && !listed.includes(name) ? [{ name, short }] : [];
  });
  return [...new Map(all.map((user) => [user.name, user])).values()];
}
