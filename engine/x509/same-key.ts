import type { X509Certificate } from "node:crypto";
import { subjectsOf, withoutExpired } from "./cas";
import { certificatesOf, readProfile } from "./certificate";

/*
 * A CA that is renewed with the same key gets a new certificate for the same name and key. A member that trusts either
 * certificate accepts everything that the CA issues, so no restart is needed until the certificate that the members
 * trust is about to expire.
 */

const DAY_MS = 86_400_000;

/** An update replaces a CA's old certificate once it expires within this time. */
const EXCHANGE_MS = 30 * DAY_MS;

/** A daily update must not miss the time for that. It cannot keep up with a CA that lasts less than a day. */
const LEAST_EXCHANGE_MS = 2 * DAY_MS;

/** Whether both are certificates of the same CA, with the same constraints. */
function isSameCa(a: X509Certificate, b: X509Certificate): boolean {
  // Exporting a key is slow, and every CA of one bundle is compared with every CA of another.
  if (a.subject !== b.subject) return false;
  return a.fingerprint256 === b.fingerprint256 || JSON.stringify(identityOf(a)) === JSON.stringify(identityOf(b));
}

function identityOf(certificate: X509Certificate): unknown[] {
  const { subject, keyId, basicConstraints, keyUsage, extendedKeyUsage, nameConstraints } = readProfile(certificate);
  const key = certificate.publicKey.export({ type: "spki", format: "der" }).toString("hex");
  // OpenSSL finds the CA of a leaf by the key identifier.
  return [subject, key, keyId, basicConstraints, keyUsage, extendedKeyUsage, nameConstraints];
}

/** The subjects of the CAs whose certificates a member with this trust bundle rejects. */
export function refusedCas(cas: string, bundle: string | undefined, now: number): string[] {
  const trusted = certificatesOf(withoutExpired(bundle, now) ?? "");
  // Ignore expired certificates left in a bundle, because no restart makes members accept them.
  const current = withoutExpired(cas, now) || cas;
  return subjectsOf(certificatesOf(current).filter((ca) => !trusted.some((each) => isSameCa(each, ca))));
}

/**
 * The time from which an update replaces this CA certificate with the renewed one: 30 days before it expires, or the
 * last quarter of its lifetime if that is shorter, but at least two days. By default, cert-manager renews it in the last third.
 */
export function exchangedFrom({ validFromDate, validToDate }: X509Certificate): number {
  const [from, to] = [validFromDate.getTime(), validToDate.getTime()];
  return to - Math.min(EXCHANGE_MS, Math.max((to - from) / 4, to - from > DAY_MS ? LEAST_EXCHANGE_MS : 0));
}

/**
 * Returns the CAs as PEM, but prefers the trust bundle's older certificate of the same CA if that does not need
 * replacing yet.
 */
export function withTrusted(cas: string, bundle: string | undefined, now: number): string {
  const trusted = certificatesOf(bundle ?? "");
  const chosen = certificatesOf(cas).map((ca) => {
    if (trusted.some(({ fingerprint256 }) => fingerprint256 === ca.fingerprint256)) return ca;
    return trusted.find((each) => isSameCa(each, ca) && now < exchangedFrom(each)) ?? ca;
  });
  return chosen.map((certificate) => certificate.toString()).join("");
}
