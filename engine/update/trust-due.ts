import { type EtcdSpec, issuesNothingNew } from "../../config";

/** What a preview of the first half found, or what the last run of the first half stored. */
export interface TrustFacts {
  spec: EtcdSpec;
  /** The cluster's own CA, PEM. */
  ca?: string | undefined;
  /** Revision of the final trust bundle, if a preview can know it. */
  expected?: string | undefined;
  /** Whether the ConfigMap exists. */
  present?: boolean | undefined;
  /** Whether some members do not trust all CAs of the bundle yet. */
  unfinished?: boolean | undefined;
  /** Whether the final trust bundle was determined while an issuer was unavailable. */
  isProvisional?: boolean | undefined;
}

/**
 * The first half of an update is due if
 *
 * - the ConfigMap is missing, or some members do not trust the whole bundle yet,
 * - the configured CA has changed, or an unchanged issuer has a new CA,
 * - an issuer that was unavailable during the last update is back, or
 * - certificates will be issued: the issuer may sign with a different CA by now, or reject the request.
 */
export function isTrustDue(olds: Partial<TrustFacts>, news: TrustFacts): boolean {
  if (!news.present || news.unfinished || !olds.spec || olds.ca !== news.ca) return true;
  if (olds.isProvisional && !news.isProvisional) return true;
  const isNewCa = olds.expected !== undefined && news.expected !== undefined && olds.expected !== news.expected;
  return isNewCa || !issuesNothingNew(olds.spec, news.spec);
}
