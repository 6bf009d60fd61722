import { certificatesOf } from "../../../engine/x509/certificate";

interface Validity {
  from: number;
  to: number;
}

const known = new Map<string, Validity>();

/** The time in which every certificate of a PEM holds, as Go reads it: both ends belong to it. */
function validityOf(pem: string): Validity {
  const found = known.get(pem);
  if (found) return found;
  const certificates = certificatesOf(pem);
  const validity = {
    from: Math.max(...certificates.map(({ validFrom }) => Date.parse(validFrom))),
    to: Math.min(...certificates.map(({ validTo }) => Date.parse(validTo))),
  };
  known.set(pem, validity);
  return validity;
}

export function isInTime(pem: string, now: number): boolean {
  const { from, to } = validityOf(pem);
  return now >= from && now <= to;
}

/** When cert-manager, and whoever does as it does, renews: a third of the time before the end. */
export function renewalTime(pem: string): number {
  const { from, to } = validityOf(pem);
  return from + ((to - from) * 2) / 3;
}

/**
 * When the last renewal before `end` is due, if each certificate is followed by one that lives as long; never, if none is
 * due before.
 */
export function lastRenewalTime(pem: string, end: number): number {
  const { from } = validityOf(pem);
  const period = renewalTime(pem) - from;
  const times = Math.floor((end - from) / period);
  return times < 1 ? Number.POSITIVE_INFINITY : from + times * period;
}

/** The next moment from which a PEM begins to hold, or does not hold any more; never, if there is none. */
export function nextTurn(pem: string, now: number): number {
  const { from, to } = validityOf(pem);
  if (now < from) return from;
  return now <= to ? to + 1 : Number.POSITIVE_INFINITY;
}
