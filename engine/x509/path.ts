import type { X509Certificate } from "node:crypto";
import { certificatesOf, issued } from "./certificate";
import { isAccepted } from "./chain";

export function endOf({ validToDate }: X509Certificate): number {
  return validToDate.getTime();
}

/**
 * The CA certificate that expires first on the path from a leaf to the trust bundle, or undefined if there is no path.
 * If there are several paths, as with a cross-signed CA, uses the valid one that lasts longest. Certificates outside
 * that path are ignored.
 */
export function firstEndingCa(chainPem: string, bundlePem: string, now: number): X509Certificate | undefined {
  const [leaf, ...intermediates] = certificatesOf(chainPem);
  const paths = leaf ? pathsFrom([leaf], intermediates, certificatesOf(bundlePem)) : [];
  const isValid = (path: X509Certificate[]): boolean => isAccepted(path.join(""), [String(path.at(-1))], now);
  const valid = paths.length > 1 ? paths.filter(isValid) : [];
  const firsts = (valid.length > 0 ? valid : paths).map((path) => byEnd(path.slice(1).reverse())[0] ?? leaf!);
  return byEnd(firsts).at(-1);
}

/** Like `firstEndingCa`, but includes the leaf itself. The PEM text must contain a certificate. */
export function firstEnding(chainPem: string, bundlePem: string, now: number): X509Certificate {
  const leaf = certificatesOf(chainPem)[0]!;
  return byEnd([leaf, firstEndingCa(chainPem, bundlePem, now) ?? leaf])[0]!;
}

export function isAmong({ fingerprint256 }: X509Certificate, pem: string): boolean {
  return certificatesOf(pem).some((each) => each.fingerprint256 === fingerprint256);
}

/** Whether the same CA signed both leaves. Searches their chains and the trust bundle for that CA. */
export function haveSameSigner(aPem: string, bPem: string, bundlePem: string): boolean {
  const leaves = [aPem, bPem].flatMap((pem) => certificatesOf(pem).slice(0, 1));
  return certificatesOf([aPem, bPem, bundlePem].join("\n")).some((ca) => leaves.every((leaf) => issued(ca, leaf)));
}

function byEnd(certificates: X509Certificate[]): X509Certificate[] {
  return [...certificates].sort((a, b) => endOf(a) - endOf(b));
}

function pathsFrom(
  path: X509Certificate[],
  intermediates: X509Certificate[],
  anchors: X509Certificate[],
): X509Certificate[][] {
  const last = path.at(-1)!;
  if (anchors.some(({ fingerprint256 }) => fingerprint256 === last.fingerprint256)) return [path];
  const isLoop = (ca: X509Certificate): boolean =>
    path.slice(1).some(({ subject, publicKey }) => subject === ca.subject && publicKey.equals(ca.publicKey));
  return [...anchors, ...intermediates]
    .filter((ca) => issued(ca, last) && !isLoop(ca))
    .flatMap((ca) => pathsFrom([...path, ca], intermediates, anchors));
}
