import { classify, type EtcdSpec, same } from "../../config";
import type { PlanStep } from "../plan";
import { casNotIn } from "../x509";

export type NamedCas = ReturnType<typeof casNotIn>;

/** The CAs of a trust bundle, given as PEM. */
export function namedCas(pem: string | undefined): NamedCas | undefined {
  return pem === undefined ? undefined : casNotIn({ pem }, undefined);
}

/**
 * Whether the steps take back a CA rotation that was interrupted or paused. `last`: the CAs that the last finished
 * update has led to. For a paused rotation, these are the new ones.
 */
export function isRollback(
  steps: PlanStep[],
  previous: EtcdSpec | undefined,
  spec: EtcdSpec,
  last: NamedCas | undefined,
): boolean {
  const added = steps.filter((step) => step.kind === "add-ca");
  const dropped = steps.filter((step) => step.kind === "drop-ca");
  if (dropped.length === 0 || !last || !previous?.tls || !spec.tls) return false;
  if (!same(previous.tls.trustedCAs, spec.tls.trustedCAs)) return false;
  const isLast = ({ subject, validUntil }: { subject: string; validUntil?: number | undefined }): boolean =>
    last.some((ca) => ca.subject === subject && (validUntil ?? ca.validUntil) === ca.validUntil);
  if (!previous.tls.pauseCAChange) return added.every(isLast) && !dropped.some(isLast);
  const leavesNewCa = dropped.length === last.length || classify(previous, spec).issuerChanged;
  return added.length === 0 && dropped.every(isLast) && leavesNewCa;
}

/** A finished CA rotation has deleted the old key, so its revert only looks like a rollback. */
export function lowerGenerationNotes(steps: PlanStep[], previous: EtcdSpec | undefined, spec: EtcdSpec): string[] {
  const [before = 0, now] = [previous, spec].map((each) => (each?.tls?.issuer ?? each?.tls?.ca)?.generation);
  if (now === undefined || now >= before || previous?.tls?.pauseCAChange) return [];
  if (!steps.some(({ kind }) => kind === "add-ca" || kind === "ask-issuer")) return [];
  return [`this is no rollback: the earlier CA of generation ${now} was deleted, so the members rotate to a new one`];
}
