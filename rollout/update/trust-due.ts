import { type EtcdSpec, issuedFor, same } from "../../config";
import type { Findings } from "./findings";

/** What a preview of the first half has found, and what the last one that ran has stored. */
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
  /** Whether the final trust bundle was found while an issuer could not be asked. */
  isProvisional?: boolean | undefined;
}

/**
 * The first half of an update is due if
 *
 * - the ConfigMap is missing, or some members do not trust the whole bundle yet,
 * - the wanted CA is new, or the CA behind an unchanged issuer,
 * - an issuer is back that the last update could not ask,
 * - certificates will be issued: the issuer may sign with another CA now, and may refuse the request.
 */
export function isTrustDue(olds: Partial<TrustFacts>, news: TrustFacts): boolean {
  if (!news.present || news.unfinished || !olds.spec || olds.ca !== news.ca) return true;
  if (olds.isProvisional && !news.isProvisional) return true;
  const isNewCa = olds.expected !== undefined && news.expected !== undefined && olds.expected !== news.expected;
  return isNewCa || !same(issuedFor(olds.spec), issuedFor(news.spec));
}

/** What a first half that is not due adds to the plan. */
export function idleFindings({ warnings, lockouts }: Findings): Findings {
  // An update copies renewed Secrets before it checks the second half, which then finds no difference any more.
  return { steps: [], notes: [], warnings, lockouts: lockouts?.filter(({ kind }) => kind.startsWith("certificate/")) };
}
