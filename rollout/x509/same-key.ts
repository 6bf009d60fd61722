import type { X509Certificate } from "node:crypto";
import { subjectsOf, withoutExpired } from "./cas";
import { certificatesOf, readProfile } from "./certificate";

/*
 * A CA that is renewed with the same key has another certificate over the same name and key. A member that trusts one
 * of them accepts every leaf of that CA, so nobody has to restart until the certificate that the members have is about
 * to expire.
 */

const DAY_MS = 86_400_000;

/** An update replaces a CA's old certificate at the latest this long before it expires. */
const EXCHANGE_MS = 30 * DAY_MS;

/** Whether both are certificates of the same CA, with the same constraints. */
function isSameCa(a: X509Certificate, b: X509Certificate): boolean {
  return a.fingerprint256 === b.fingerprint256 || JSON.stringify(identityOf(a)) === JSON.stringify(identityOf(b));
}

function identityOf(certificate: X509Certificate): unknown[] {
  const { subject, keyId, basicConstraints, keyUsage, extendedKeyUsage, nameConstraints } = readProfile(certificate);
  const key = certificate.publicKey.export({ type: "spki", format: "der" }).toString("hex");
  // OpenSSL finds the CA of a leaf by the key identifier.
  return [subject, key, keyId, basicConstraints, keyUsage, extendedKeyUsage, nameConstraints];
}

/** Subjects of the CAs whose leaves a member with this trust bundle refuses. */
export function refusedCas(cas: string, bundle: string | undefined, now: number): string[] {
  const trusted = certificatesOf(withoutExpired(bundle, now) ?? "");
  // No restart makes members accept an expired certificate that a bundle carries along.
  const current = withoutExpired(cas, now) || cas;
  return subjectsOf(certificatesOf(current).filter((ca) => !trusted.some((each) => isSameCa(each, ca))));
}

/**
 * The time from which an update replaces this certificate by the renewed one of the same CA: 30 days before it expires,
 * or in the last quarter of its life. By default, cert-manager renews it in the last third.
 */
export function exchangedFrom({ validFrom, validTo }: X509Certificate): number {
  const [from, to] = [Date.parse(validFrom), Date.parse(validTo)];
  return to - Math.min(EXCHANGE_MS, (to - from) / 4);
}

/**
 * The CAs, PEM. If the trust bundle has an older certificate of the same CA that need not be replaced yet, that one is
 * used.
 */
export function withTrusted(cas: string, bundle: string | undefined, now: number): string {
  const trusted = certificatesOf(bundle ?? "");
  const chosen = certificatesOf(cas).map((ca) => {
    if (trusted.some(({ fingerprint256 }) => fingerprint256 === ca.fingerprint256)) return ca;
    return trusted.find((each) => isSameCa(each, ca) && now < exchangedFrom(each)) ?? ca;
  });
  return chosen.map((certificate) => certificate.toString()).join("");
}
