import type { PublicStatus } from "../ports";

/**
 * Whether a running etcd has applied anything beyond its initial member list, which has `founders` entries. Undefined if
 * it does not answer, or has not read its log yet.
 */
export function hasWritten(publicStatus: PublicStatus | undefined, founders: number): boolean | undefined {
  if (!publicStatus?.applied) return undefined;
  // The log begins with an entry for each member, and the first leader adds one. Restored data has a higher revision.
  return publicStatus.applied > founders || (publicStatus.revision ?? 0) > 1 || Boolean(publicStatus.leads);
}
