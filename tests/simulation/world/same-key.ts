import type { Authority } from "./pki";

/** The certificates of each CA that was renewed with the same key, by each of these certificates. */
const CERTIFICATES = new Map<string, string[]>();
const ALONE = new Map<string, string[]>();
const RENEWED = new Map<string, Authority>();

/** Every certificate of a CA over one key: whoever trusts one of them accepts each leaf of that CA. */
export function certificatesOfCa(certificate: string): string[] {
  const alone = ALONE.get(certificate) ?? [certificate.trim()];
  ALONE.set(certificate, alone);
  return CERTIFICATES.get(alone[0]!) ?? alone;
}

/** The CA with another certificate over the same name and key, which holds for a year. The same for all simulated worlds. */
export function renewedWithSameKey(ca: Authority, from: number): Authority {
  const year = 365 * 24 * 3_600_000;
  const key = `${ca.certificate} ${from}`;
  const renewed = RENEWED.get(key) ?? ca.renewed({ notBefore: new Date(from), notAfter: new Date(from + year) });
  RENEWED.set(key, renewed);
  const all = [...new Set([...certificatesOfCa(ca.certificate), renewed.certificate])];
  for (const each of all) CERTIFICATES.set(each.trim(), all);
  return renewed;
}
