import { createPrivateKey, X509Certificate } from "node:crypto";
import { type CertificateProfile, profileOf } from "./profile";

/** Parsing takes milliseconds, and every check of a chain reads the same few certificates. */
const profiles = new Map<string, CertificateProfile>();
const KEPT_PROFILES = 1000;

/** All certificates of a PEM text, in their order. */
export function certificatesOf(pem: string): X509Certificate[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}

/**
 * Whether a leaf chains to a certificate of the bundle by valid signatures. Intermediates may follow the leaf in its
 * PEM. `chainFault` says whether members accept the chain as well.
 */
export function chainsTo(chainPem: string, bundlePem: string): boolean {
  const [leaf, ...intermediates] = certificatesOf(chainPem);
  const anchors = certificatesOf(bundlePem);
  const seen = new Set<string>();
  for (let current = leaf; current && !seen.has(current.fingerprint256); ) {
    const certificate = current;
    seen.add(certificate.fingerprint256);
    if (anchors.some((anchor) => anchor.fingerprint256 === certificate.fingerprint256 || issued(anchor, certificate))) {
      return true;
    }
    current = intermediates.find((candidate) => issued(candidate, certificate));
  }
  return false;
}

/** The subject alternative names of the first certificate of a PEM text, such as `DNS:db.data.svc`. */
export function subjectAltNames(chainPem: string): string[] {
  return certificatesOf(chainPem)[0]?.subjectAltName?.split(", ") ?? [];
}

/** Whether a private key belongs to the first certificate of a PEM text. */
export function matchesKey(chainPem: string, keyPem: string): boolean {
  return certificatesOf(chainPem)[0]?.checkPrivateKey(createPrivateKey(keyPem)) === true;
}

function issued(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && isSignedBy(issuer, certificate);
}

/**
 * Whether a certificate was signed with another certificate's key. It is not checked whether that may sign
 * certificates.
 */
export function isSignedBy(issuer: X509Certificate, certificate: X509Certificate): boolean {
  try {
    return certificate.verify(issuer.publicKey);
  } catch {
    // The key does not fit the signature's algorithm, or OpenSSL does not support it.
    return false;
  }
}

/** The fields of a certificate that decide whether a chain is valid. */
export function readProfile(certificate: X509Certificate): CertificateProfile {
  const known = profiles.get(certificate.fingerprint256) ?? profileOf(certificate);
  if (profiles.size >= KEPT_PROFILES) profiles.clear();
  profiles.set(certificate.fingerprint256, known);
  return known;
}
