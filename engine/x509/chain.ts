import type { X509Certificate } from "node:crypto";
import { type Alias, type LeafAlias, roleOf, unusableKey } from "../../config";
import { inOneLine } from "./cas";
import { certificatesOf, isSignedBy, readProfile } from "./certificate";
import { refusedName } from "./name-constraints";

/** The purpose for which a leaf is presented (RFC 5280, 4.2.1.12). */
export type Purpose = "server auth" | "client auth";

export interface ChainTerms {
  now: number;
  /** Every certificate of the chain must allow all of these. */
  purposes: Purpose[];
}

/** Why a chain is refused. `unknown`: no trusted CA has signed it. */
export interface ChainFault {
  unknown: boolean;
  why: string;
}

const PURPOSES: Record<Purpose, string> = { "server auth": "1.3.6.1.5.5.7.3.1", "client auth": "1.3.6.1.5.5.7.3.2" };
const ANY_PURPOSE = "2.5.29.37.0";

/** Signature algorithms that Go does not accept: MD2, MD5 and SHA-1 with RSA, DSA, SHA-1 with ECDSA. */
const WEAK = [
  "1.2.840.113549.1.1.2",
  "1.2.840.113549.1.1.4",
  "1.2.840.113549.1.1.5",
  "1.3.14.3.2.29",
  "1.2.840.10040.4.3",
  "2.16.840.1.101.3.4.3.2",
  "1.2.840.10045.4.1",
];

/** Signature algorithms that Go accepts besides RSA-PSS: SHA-256, SHA-384 and SHA-512 with RSA or ECDSA, and Ed25519. */
const SUPPORTED = /^(1\.2\.840\.113549\.1\.1\.1[123]|1\.2\.840\.10045\.4\.3\.[234]|1\.3\.101\.112)$/;
const RSA_PSS = "1.2.840.113549.1.1.10";
/** Go requires one of these three hashes for both message and mask, and a salt as long as the hash (RFC 4055, 3.1). */
const PSS_PARAMETERS = [
  ["01", "20"],
  ["02", "30"],
  ["03", "40"],
].map(([hash, salt]) => new RegExp(`(6086480165030402${hash}.*){2}a2030201${salt}`));

/** A peer presents the same certificate as a server and as a client. */
const SHOWN_FOR: Record<Alias, Purpose[]> = {
  server: ["server auth"],
  peer: ["server auth", "client auth"],
  client: ["client auth"],
  "metrics-exporter": ["client auth"],
};

export function purposesOf(...aliases: LeafAlias[]): Purpose[] {
  return [...new Set(aliases.flatMap((alias) => SHOWN_FOR[roleOf(alias)]))];
}

/**
 * Why a member or a Go client that trusts `anchors` rejects a leaf and its intermediates, or `undefined` if it accepts
 * them. Follows the rules of `Certificate.Verify` in Go's crypto/x509. Every certificate must be currently valid and
 * have no unknown critical extension. The certificates above the leaf must be CAs with keyCertSign, and respect path
 * length and name constraints. Every extended key usage must allow the purposes. Certificate policies and revocation
 * are not checked.
 */
export function chainFault(chainPem: string, anchorsPem: string, terms: ChainTerms): ChainFault | undefined {
  const [leaf, ...intermediates] = certificatesOf(chainPem);
  if (!leaf) return { unknown: true, why: "there is no certificate" };
  const wrong = notItself(leaf, terms.now);
  if (wrong) return invalid(leaf, wrong);
  const anchors = certificatesOf(anchorsPem);
  if (anchors.some((anchor) => same(anchor, leaf))) return wholeFault([leaf], terms);
  return search([leaf], { intermediates, anchors }, terms);
}

/** Whether each of these trust bundles accepts a leaf, regardless of its purpose. */
export function isAccepted(chainPem: string, bundles: string[], now: number): boolean {
  return bundles.every((bundle) => !chainFault(chainPem, bundle, { now, purposes: [] }));
}

/**
 * The name of a certificate in messages: its subject, with serial number and fingerprint, because several certificates
 * may have the same subject.
 */
export function nameOf({ subject, serialNumber, fingerprint256 }: X509Certificate): string {
  return `${inOneLine(subject || "a certificate without a subject")} (serial ${serialNumber}, SHA-256 ${fingerprint256.slice(0, 11)}...)`;
}

interface Candidates {
  intermediates: X509Certificate[];
  anchors: X509Certificate[];
}

/**
 * Tries every chain to an anchor, anchors first. If none is valid, returns the first fault, preferably of a chain with
 * a known CA.
 */
function search(chain: X509Certificate[], candidates: Candidates, terms: ChainTerms): ChainFault | undefined {
  const current = chain.at(-1)!;
  let fault: ChainFault | undefined;
  for (const isAnchor of [true, false]) {
    for (const parent of candidates[isAnchor ? "anchors" : "intermediates"]) {
      if (chain.some((each) => same(each, parent)) || !isNamedAsIssuer(parent, current)) continue;
      // Skip a CA with the same name but a different key, since it did not sign this certificate.
      if (!isSignedBy(parent, current)) continue;
      const wrong = notAsParent(parent, chain, { isAnchor, now: terms.now });
      const longer = [...chain, parent];
      const found = wrong ?? (isAnchor ? wholeFault(longer, terms) : search(longer, candidates, terms));
      if (!found) return undefined;
      if (!fault || (fault.unknown && !found.unknown)) fault = found;
    }
  }
  return fault ?? { unknown: true, why: `${nameOf(current)} is signed by ${unknownIssuer(current)}` };
}

function unknownIssuer({ issuer }: X509Certificate): string {
  return `${inOneLine(issuer)}, but neither a trusted CA nor a certificate of the chain has that name and key`;
}

function isNamedAsIssuer(parent: X509Certificate, child: X509Certificate): boolean {
  return readProfile(parent).subject === readProfile(child).issuer;
}

/** Faults of a certificate that do not depend on its position in the chain. */
function notItself(certificate: X509Certificate, now: number): string | undefined {
  const { notBefore, notAfter, unknownCritical } = readProfile(certificate);
  if (unknownCritical.includes("2.5.29.30"))
    return "has critical name constraints of a kind that Go does not know, such as directory names";
  if (unknownCritical.length > 0) return `has a critical extension that Go does not know (${unknownCritical[0]})`;
  if (now < notBefore) return `is not valid before ${certificate.validFrom}`;
  if (now > notAfter) return `expired on ${certificate.validTo}`;
  return undefined;
}

function notAsParent(
  parent: X509Certificate,
  chain: X509Certificate[],
  { isAnchor, now }: { isAnchor: boolean; now: number },
): ChainFault | undefined {
  const { version, basicConstraints, keyUsage } = readProfile(parent);
  const child = chain.at(-1)!;
  // An X.509 version 1 anchor cannot have BasicConstraints, but Go trusts it anyway.
  if (basicConstraints ? !basicConstraints.ca : version === 3 || !isAnchor)
    return invalid(parent, "signs certificates, but is not a CA (BasicConstraints CA:TRUE is missing)");
  if (keyUsage && keyUsage.length > 0 && !keyUsage.includes("keyCertSign"))
    return invalid(parent, "signs certificates, which its KeyUsage does not allow (keyCertSign is missing)");
  if (WEAK.includes(readProfile(child).signedWith))
    return invalid(child, "is signed with an algorithm that Go does not accept (MD5, SHA-1 or DSA)");
  const key = unusableKey(parent.publicKey, "ca");
  if (key) return invalid(parent, `has ${key}, whose signatures Go does not accept`);
  if (!hasSupportedSignature(child))
    return invalid(
      child,
      "has a signature that Go cannot verify (it needs SHA-256, SHA-384 or SHA-512, and for RSA-PSS a salt as long as the hash)",
    );
  const wrong = notItself(parent, now);
  if (wrong) return invalid(parent, wrong);
  const { pathLength } = basicConstraints ?? {};
  if (pathLength !== undefined && chain.length - 1 > pathLength)
    return invalid(parent, `allows ${pathLength} CAs below it (pathLen), but there are ${chain.length - 1}`);
  return undefined;
}

function hasSupportedSignature(certificate: X509Certificate): boolean {
  const { signedWith, signatureParameters } = readProfile(certificate);
  return signedWith === RSA_PSS
    ? PSS_PARAMETERS.some((form) => form.test(signatureParameters))
    : SUPPORTED.test(signedWith);
}

/** A certificate without the extension is valid for all purposes. */
export function lackingPurposes(certificate: X509Certificate, purposes: Purpose[]): Purpose[] {
  const { extendedKeyUsage } = readProfile(certificate);
  if (!extendedKeyUsage || extendedKeyUsage.includes(ANY_PURPOSE)) return [];
  return purposes.filter((purpose) => !extendedKeyUsage.includes(PURPOSES[purpose]));
}

/** Faults that can be found only in a complete chain. */
function wholeFault(chain: X509Certificate[], { purposes }: ChainTerms): ChainFault | undefined {
  for (const certificate of [...chain].reverse()) {
    const [lacking] = lackingPurposes(certificate, purposes);
    if (lacking) return invalid(certificate, `is not valid for ${lacking} (the extended key usage is missing)`);
  }
  for (const [above, ca] of chain.entries()) {
    for (const below of chain.slice(0, above)) {
      const refused = refusedName(readProfile(below).names, readProfile(ca));
      if (refused) return invalid(ca, `has name constraints: ${refused}`);
    }
  }
  return undefined;
}

function invalid(certificate: X509Certificate, rule: string): ChainFault {
  return { unknown: false, why: `${nameOf(certificate)} ${rule}` };
}

function same(a: X509Certificate, b: X509Certificate): boolean {
  return a.fingerprint256 === b.fingerprint256;
}
