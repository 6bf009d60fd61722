import type { X509Certificate } from "node:crypto";
import { trustRevision } from "../../manifests";
import { certificatesBeyond, inOneLine, subjectsOf, unionOfKnown } from "./cas";
import { certificatesOf } from "./certificate";

/** CA certificates that members accept, as an update plans with them. */
export interface Trust {
  /** PEM; absent if the only CA does not exist yet. */
  pem?: string | undefined;
  /** Those that sign the server certificate, PEM, as far as its source tells. Only the first half of an update knows them. */
  server?: string | undefined;
  /** A CA that this update will create. */
  coming?: ComingCa | undefined;
}

/** A preview knows the name of a CA that does not exist yet, but not its certificate. */
export interface ComingCa {
  subject: string;
  /** Whether it has the name and key of the CA before it. Members then accept its leaf certificates already. */
  keepsKey: boolean;
}

/** The CAs of all arguments; undefined if there are none. */
export function mergeTrust(...all: (Trust | undefined)[]): Trust | undefined {
  const pem = unionOfKnown(...all.map((trust) => trust?.pem));
  const coming = all.find((trust) => trust?.coming !== undefined)?.coming;
  return pem === undefined && coming === undefined ? undefined : { pem, coming };
}

/** One CA certificate of a trust bundle, for messages. */
export interface NamedCa {
  subject: string;
  /** Milliseconds since 1970; absent if the CA does not exist yet. */
  validUntil?: number;
}

/** The CA certificates in `trust` that `other` lacks. */
export function casNotIn(trust: Trust | undefined, other: Trust | undefined): NamedCa[] {
  const coming = trust?.coming !== undefined && other?.coming === undefined ? [{ subject: trust.coming.subject }] : [];
  const made = trust?.pem === undefined ? [] : certificatesBeyond(trust.pem, other?.pem);
  const named = made.map((ca) => ({ subject: subjectsOf([ca])[0]!, validUntil: Date.parse(ca.validTo) }));
  return [...coming, ...named];
}

export function subjectsIn(trust: Trust | undefined): string[] {
  return [...subjectsOf(certificatesOf(trust?.pem ?? "")), ...(trust?.coming ? [trust.coming.subject] : [])];
}

/** Names CAs that leave the trust bundle. The subject is not enough if a CA in `kept` has the same one. */
export function describeOldCas(old: X509Certificate[], kept: Trust | undefined): string {
  const ambiguous = subjectsIn(kept);
  const names = old.map(({ subject, fingerprint256 }) => {
    const name = inOneLine(subject);
    if (!ambiguous.includes(name)) return name;
    return `${name} (the old certificate, whose SHA-256 fingerprint begins with ${fingerprint256.slice(0, 11)})`;
  });
  return [...new Set(names)].join(" and ");
}

/** Identifies the content of a trust bundle. For a CA without a certificate, it stands for the revision to come. */
export function revisionOf({ pem, coming }: Trust): string {
  const known = pem === undefined ? "" : trustRevision(pem);
  return coming === undefined ? known : `${known}+new-ca`;
}
