import type { EtcdSpec, LeafAlias } from "../../config";
import {
  dueSentence,
  holdsUntil,
  type LeafTerm,
  nearOutages,
  previousCertificateNotes,
  trustExpiryNote,
  unrenewedNote,
  WARN_MS,
  withCopies,
} from "../checks";
import type { Clock } from "../ports";
import type { PlanReport } from "./plan-report";

/** When the trust expires, and when that was determined, in milliseconds since 1970. */
export interface FoundTrustExpiry {
  at: number;
  now: number;
}

/**
 * In a preview, reports how long members will keep trusting each other without an update, as a warning if an update is
 * due. Returns the upcoming outages that no update can prevent. They count as drift, so that even an update with
 * nothing else to do fails on them.
 */
export async function reportTrustExpiry(
  ports: { clock: Clock; report: PlanReport },
  { spec, dryRun, copied }: { spec: EtcdSpec; dryRun?: boolean; copied?: LeafAlias[] },
  terms: LeafTerm[],
  dead: Promise<string[]>,
): Promise<{ outages: string[]; horizon: FoundTrustExpiry | undefined }> {
  const lifetimes = withCopies(terms, copied);
  const [now, end] = [ports.clock.now(), holdsUntil(lifetimes)];
  const found = { outages: nearOutages(spec, lifetimes, now), horizon: end && { at: end.at, now } };
  if (!dryRun) return found;
  for (const line of found.outages) ports.report.warn(line);
  if (found.outages.length > 0) return found;
  const unrenewed = (await dead).length > 0 && unrenewedNote(lifetimes);
  const note = unrenewed ? { text: unrenewed, urgent: false } : trustExpiryNote(lifetimes, now);
  if (note?.urgent) ports.report.warn(note.text);
  else if (note) ports.report.plan([note.text]);
  for (const line of previousCertificateNotes(lifetimes, now)) ports.report.plan([line]);
  return found;
}

/** Early enough that a weekly update moves the stored date before the alert fires. */
const AHEAD_MS = WARN_MS + 8 * 86_400_000;

/** Whether the stored date would make the alert fire too late or needlessly. Other differences are not worth an update. */
export function isStale(stored: string | undefined, found: FoundTrustExpiry | undefined): boolean {
  if (!stored || !found) return false;
  const at = Date.parse(stored);
  return found.at < at || (found.at > at && at - found.now < AHEAD_MS);
}

/** When the next update is due; undefined if the certificates cannot be read. */
export function dueOf(
  { clock }: { clock: Clock },
  { spec, copied }: { spec: EtcdSpec; copied?: LeafAlias[] },
  terms: LeafTerm[],
): string | undefined {
  return spec.tls && terms.length === 0 ? undefined : dueSentence(withCopies(terms, copied), clock.now());
}
