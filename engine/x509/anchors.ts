import type { X509Certificate } from "node:crypto";
import { anchorsOf, certificatesOf, chainsTo, readProfile } from "./certificate";

/**
 * A member lists all of its CAs when it requests a client certificate. Go limits that message to 64 KiB, and its other
 * fields take up to 100 bytes.
 */
export const MAX_CA_NAMES_BYTES = 65_436;

/** The size of the list of CA names (RFC 8446, 4.2.4), if it is too large. */
export function oversizedCaNames(bundle: string): number | undefined {
  if (bundle.length <= MAX_CA_NAMES_BYTES) return undefined;
  const bytes = certificatesOf(bundle).reduce((sum, ca) => sum + 2 + readProfile(ca).subject.length / 2, 0);
  return bytes > MAX_CA_NAMES_BYTES ? bytes : undefined;
}

/** Whether the bundle contains a certificate's self-signed root. By default, OpenSSL accepts no other trust anchor. */
export function hasRootOf(chainPem: string, bundle: string): boolean {
  const roots = certificatesOf(bundle).filter((ca) => ca.checkIssued(ca));
  return chainsTo(`${chainPem}\n${bundle}`, roots.join(""));
}

/** The CAs that OpenSSL may mistake for the issuer of a certificate in the chain, although they have a different key. */
export function sameSubjectCas(bundle: string, chainPem: string): X509Certificate[] {
  const chain = certificatesOf(chainPem);
  const named = certificatesOf(bundle).filter((ca) => chain.some((each) => each.checkIssued(ca)));
  if (named.length === 0 || certificatesOf(bundle).length === 1) return [];
  const anchors = anchorsOf(chainPem, named.join("")).map(({ fingerprint256 }) => fingerprint256);
  return named.filter(({ fingerprint256 }) => !anchors.includes(fingerprint256));
}

/** Reorders the bundle so that OpenSSL finds this chain's issuer. OpenSSL tries only the first CA whose name matches. */
export function orderedFor(chainPem: string, bundle: string): string {
  const last = sameSubjectCas(bundle, chainPem).map(String);
  if (last.length === 0) return bundle;
  return [...certificatesOf(bundle).filter((ca) => !last.includes(String(ca))), ...last].join("");
}
