import type { X509Certificate } from "node:crypto";
import { normalizeTrust } from "../../manifests";
import { certificatesOf } from "./certificate";

/** The union of bundles. The result does not depend on their order. */
export function union(...bundles: (string | undefined)[]): string {
  return normalizeTrust(bundles.filter((bundle) => bundle !== undefined).join("\n"));
}

/** Like `union`, but skips unknown bundles. Returns `undefined` if no bundle has a certificate. */
export function unionOfKnown(...bundles: (string | undefined)[]): string | undefined {
  const known = bundles.filter((bundle) => bundle?.includes("BEGIN CERTIFICATE"));
  return known.length > 0 ? union(...known) : undefined;
}

/** Removes expired certificates from a PEM trust bundle, since they cannot validate any leaf. */
export function withoutExpired<Bundle extends string | undefined>(bundle: Bundle, now: number): Bundle {
  if (bundle === undefined) return bundle;
  const left = certificatesOf(bundle).filter(({ validToDate }) => validToDate.getTime() >= now);
  return left.map((certificate) => certificate.toString()).join("") as Bundle;
}

/** The subjects of the certificates that are in `bundle` but not in `other`, for display. */
export function subjectsBeyond(bundle: string, other: string | undefined): string[] {
  return subjectsOf(certificatesBeyond(bundle, other));
}

export function certificatesBeyond(bundle: string, other: string | undefined): X509Certificate[] {
  const known = new Set(certificatesOf(other ?? "").map((certificate) => certificate.fingerprint256));
  return certificatesOf(bundle).filter((certificate) => !known.has(certificate.fingerprint256));
}

export function subjectsOf(certificates: X509Certificate[]): string[] {
  return certificates.map(({ subject }) => inOneLine(subject));
}

/**
 * The order in which a plan shows the parts of a subject. In certificates, the order depends on the tool that created
 * them.
 */
const SUBJECT_ORDER = ["C", "ST", "L", "street", "postalCode", "O", "OU", "CN", "serialNumber"];

/** Converts a subject from Node's format, `C=US\nCN=etcd CA`, to one line for a plan. */
export function inOneLine(subject: string): string {
  const rank = (part: string) => {
    const found = SUBJECT_ORDER.indexOf(part.split("=", 1)[0]!);
    return found < 0 ? SUBJECT_ORDER.length : found;
  };
  return (
    subject
      .split("\n")
      .sort((a, b) => rank(a) - rank(b))
      // RFC 2253 escapes these characters.
      .map((part) => part.replace(/\\([ #,+"\\<>;])/g, "$1"))
      .join(", ")
  );
}
