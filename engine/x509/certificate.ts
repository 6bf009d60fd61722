import { createPrivateKey, X509Certificate } from "node:crypto";
import { remembered } from "../../config";
import { Failure } from "../ports";
import { type CertificateProfile, profileOf } from "./profile";

const parsed = remembered(String, (block: string) => parse(() => new X509Certificate(block)));

/** A damaged PEM block in a Secret is cluster state that may get fixed during a wait, so report it as a `Failure`. */
function parse<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new Failure("invalid", (cause as Error).message, { cause, code: "ETCD_CERTIFICATE_UNUSABLE" });
  }
}

/** All certificates of a PEM text, in their order. */
export function certificatesOf(pem: string): X509Certificate[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g) ?? [];
  return blocks.map(parsed);
}

/**
 * Whether a leaf chains to a certificate of the bundle by valid signatures. Intermediates may follow the leaf in its
 * PEM. `chainFault` says whether members accept the chain as well.
 */
export function chainsTo(chainPem: string, bundlePem: string): boolean {
  const [leaf, ...intermediates] = certificatesOf(chainPem);
  const anchors = certificatesOf(bundlePem);
  // A cross-signed CA has several parents. The loop also visits the entries that it adds.
  const reached = new Set(leaf ? [leaf] : []);
  for (const certificate of reached) {
    if (anchors.some((anchor) => anchor.fingerprint256 === certificate.fingerprint256 || issued(anchor, certificate))) {
      return true;
    }
    for (const candidate of intermediates) if (issued(candidate, certificate)) reached.add(candidate);
  }
  return false;
}

/** The certificates of the bundle to which a leaf chains. */
export function anchorsOf(chainPem: string, bundlePem: string): X509Certificate[] {
  return certificatesOf(bundlePem).filter((anchor) => chainsTo(chainPem, anchor.toString()));
}

/** The subject alternative names of the first certificate of a PEM text, such as `DNS:db.data.svc`. */
export function subjectAltNames(chainPem: string): string[] {
  return certificatesOf(chainPem)[0]?.subjectAltName?.split(", ") ?? [];
}

/** Whether a private key belongs to the first certificate of a PEM text. */
export function matchesKey(chainPem: string, keyPem: string): boolean {
  return certificatesOf(chainPem)[0]?.checkPrivateKey(parse(() => createPrivateKey(keyPem))) === true;
}

export function issued(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && isSignedBy(issuer, certificate);
}

/**
 * Whether a certificate was signed with another certificate's key. Does not check whether the issuer may sign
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
export const readProfile: (certificate: X509Certificate) => CertificateProfile = remembered(
  ({ fingerprint256 }) => fingerprint256,
  profileOf,
);

/** The common name of the first certificate (PEM), which etcd takes as the user. */
export function commonNameOf(certificate = ""): string | undefined {
  return [certificatesOf(certificate)[0]?.toLegacyObject().subject?.CN ?? []].flat().at(-1);
}
