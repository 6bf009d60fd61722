import { type EtcdSpec, qualifiedUsers } from "../../config";

/** The names by which `auth.users` may list the user of a certificate with this common name. */
export function userNamesOf(spec: EtcdSpec, commonName: string | undefined): string[] {
  const short = qualifiedUsers(spec).flatMap(({ name, short }) => (name === commonName ? [short] : []));
  return commonName ? [commonName, ...short] : [];
}
