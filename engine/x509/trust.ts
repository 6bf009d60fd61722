import type { X509Certificate } from "node:crypto";
import { trustRevision } from "../../manifests";
import { certificatesBeyond, inOneLine, subjectsOf, unionOfKnown } from "./cas";
import { certificatesOf } from "./certificate";

/** The CA certificates that members trust, as used for planning an update. */
export interface Trust {
  /** PEM; absent if the only CA does not exist yet. */
  pem?: string | undefined;
  /**
   * The CAs that sign the server certificate, as PEM, if its source reports them. Known only in the first half of an
   * update.
   */
  server?: string | undefined;
  /** A CA that this update will create. */
  coming?: ComingCa | undefined;
}

/** A preview knows the name of a CA that does not exist yet, but not its certificate. */
export interface ComingCa {
  subject: string;
  /** Whether it has the same name and key as the previous CA. If so, members already accept its certificates. */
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
  const named = made.map((ca) => ({ subject: subjectsOf([ca])[0]!, validUntil: ca.validToDate.getTime() }));
  return [...coming, ...named];
}

export function subjectsIn(trust: Trust | undefined): string[] {
  return [...subjectsOf(certificatesOf(trust?.pem ?? "")), ...(trust?.coming ? [trust.coming.subject] : [])];
}

/** Names the CAs that are dropped from the trust bundle. Adds a fingerprint if a CA in `kept` has the same subject. */
export function describeOldCas(old: X509Certificate[], kept: Trust | undefined): string {
  const ambiguous = subjectsIn(kept);
  const names = old.map(({ subject, fingerprint256 }) => {
    const name = inOneLine(subject);
    if (!ambiguous.includes(name)) return name;
    return `${name} (the old certificate, whose SHA-256 fingerprint begins with ${fingerprint256.slice(0, 11)})`;
  });
  return [...new Set(names)].join(" and ");
}

/** Identifies the content of a trust bundle. If a CA has no certificate yet, the result is a placeholder revision. */
export function revisionOf({ pem, coming }: Trust): string {
  const known = pem === undefined ? "" : trustRevision(pem);
  return coming === undefined ? known : `${known}+new-ca`;
}
