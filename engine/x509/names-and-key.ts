import type { X509Certificate } from "node:crypto";
import { canonicalIp, type KeySpec, type LeafSpec } from "../../config";
import { subjectAltNames } from "./certificate";

/** The properties of a server certificate that clients depend on, apart from its CA. */
export interface NamesAndKey {
  /** Its DNS names, IP addresses, URIs and email addresses. */
  names: string[];
  key: KeySpec;
}

export function namesAndKeyOf(certificate: X509Certificate): NamesAndKey {
  const names = subjectAltNames(certificate.toString()).flatMap((entry) => {
    const [, kind, name] = /^(DNS|IP Address|URI|email):(.+)$/.exec(entry) ?? [];
    if (name === undefined) return [];
    return kind === "DNS" ? name.toLowerCase() : (canonicalIp(name) ?? name);
  });
  const { asymmetricKeyType: type, asymmetricKeyDetails: { modulusLength, namedCurve = "" } = {} } =
    certificate.publicKey;
  if (type === "ec") return { names, key: { algorithm: "ECDSA", size: Number(/\d{3}/.exec(namedCurve)?.[0]) } };
  return { names, key: type === "ed25519" ? { algorithm: "Ed25519" } : { algorithm: "RSA", size: modulusLength } };
}

/** The same for a certificate that has not been issued yet. */
export function requestedNamesAndKey({
  dnsNames,
  ipAddresses,
  uris,
  emailAddresses,
  privateKey,
}: LeafSpec): NamesAndKey {
  return { names: [...dnsNames, ...ipAddresses, ...uris, ...emailAddresses], key: privateKey };
}

/**
 * Whether Go accepts the certificate for a host name or an IP address. Node's `checkHost` differs: it accepts partial
 * wildcards such as `etcd-*.example.com`, and the common name, but not `*.local`.
 */
export function isValidFor(certificate: X509Certificate, host: string): boolean {
  if (canonicalIp(host)) return certificate.checkIP(host) !== undefined;
  const names = subjectAltNames(certificate.toString()).flatMap((entry) => /^DNS:(.+)$/.exec(entry)?.[1] ?? []);
  return coversName(
    names.map((name) => name.toLowerCase()),
    host.toLowerCase().replace(/\.$/, ""),
  );
}

/** A wildcard is the whole first label, and stands for exactly one label. */
export function coversName(names: string[], name: string): boolean {
  return names.includes(name) || (canonicalIp(name) === undefined && names.includes(name.replace(/^[^.]+\./, "*.")));
}
