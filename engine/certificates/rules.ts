import type { X509Certificate } from "node:crypto";
import {
  type Alias,
  canonicalIp,
  certificateOf,
  clientServiceName,
  type EtcdSpec,
  keyName,
  type LeafSpec,
  memberHost,
  peerServiceHosts,
  same,
} from "../../config";
import type { SecretMaterial } from "../ports";
import {
  certificatesOf,
  chainFault,
  isValidFor,
  lackingPurposes,
  matchesKey,
  type Purpose,
  purposesOf,
  subjectAltNames,
  unadmitted,
  unservableKey,
} from "../x509";

/* The rules for a certificate that members or clients present. They are the same for every source. */

export interface LeafFault {
  kind: "content" | "lifetime" | "names" | "usages" | "untrusted" | "chain" | "settings";
  /** What follows "the certificate". */
  why: string;
  /** For whoever issues it. */
  fix: string;
}

/** Why members that run `spec` and trust `cas` (PEM), or their clients, cannot use a certificate. */
export function leafFault(
  spec: EtcdSpec,
  asked: LeafSpec,
  material: SecretMaterial,
  cas: string,
  now: number,
): LeafFault | undefined {
  const fault = materialFault(material, asked, cas, now, purposesIn(spec, asked));
  if (fault?.kind === "content" || fault?.kind === "lifetime") return fault;
  const { certificate } = material;
  const lacks = spec.hosts ? undefined : namesFault(certificatesOf(certificate)[0]!, asked.alias as Alias, spec);
  const unservable = unservableKey(spec, asked, certificate);
  const refused = unservable
    ? { rule: unservable, fix: "Issue it with such a key, or choose other suites" }
    : unadmitted(spec, asked, certificate);
  return lacks ?? fault ?? (refused && { kind: "settings", why: refused.rule, fix: refused.fix });
}

/** The rules of `leafFault` that need no spec, as a sentence; `undefined` if the certificate meets them. */
export function checkMaterial(...terms: Parameters<typeof materialFault>): string | undefined {
  const fault = materialFault(...terms);
  return fault && `the certificate ${fault.why}`;
}

function materialFault(
  material: SecretMaterial,
  asked: LeafSpec,
  cas: string,
  now: number,
  purposes = purposesOf(asked.alias),
): LeafFault | undefined {
  const [leaf] = certificatesOf(material.certificate);
  const content = (why: string): LeafFault => ({ kind: "content", why, fix: "Supply it with its key, in PEM" });
  if (!leaf) return content("is missing from tls.crt");
  if (!matchesKey(material.certificate, material.key)) return content("does not match its key");
  if (leaf.validToDate.getTime() < now)
    return { kind: "lifetime", why: `expired on ${leaf.validTo}`, fix: "Renew it first" };
  if (leaf.validFromDate.getTime() > now)
    return { kind: "lifetime", why: `is not valid before ${leaf.validFrom}`, fix: "Wait until then, or issue another" };
  return requestFault(material, asked, purposes) ?? signerFault(material, cas, now, purposes);
}

/** What an issuer has left out of a certificate, although it was requested. */
export function requestFault(
  { certificate }: SecretMaterial,
  asked: LeafSpec,
  purposes: Purpose[],
): LeafFault | undefined {
  const missing = missingNames(new Set(subjectAltNames(certificate)), asked);
  if (missing.length === 0) return usagesFault(certificate, purposes);
  return { ...unnamed(missing), why: `lacks ${missing.join(", ")}` };
}

function usagesFault(certificate: string, purposes: Purpose[]): LeafFault | undefined {
  const lacking = lackingPurposes(certificatesOf(certificate)[0]!, purposes);
  if (lacking.length === 0) return undefined;
  const why = `lacks the extended key usage ${lacking.join(" and ")}`;
  return { kind: "usages", why, fix: `Issue it with ${purposes.length > 1 ? "both " : ""}${purposes.join(" and ")}` };
}

function signerFault(
  { certificate }: SecretMaterial,
  cas: string,
  now: number,
  purposes: Purpose[],
): LeafFault | undefined {
  const fault = chainFault(certificate, cas, { now, purposes });
  if (!fault) return undefined;
  const why = fault.unknown ? `does not chain to a trusted CA: ${fault.why}` : `has an invalid chain: ${fault.why}`;
  const fix = fault.unknown ? "Supply the CA that signed it, too" : "Reissue that certificate as RFC 5280 requires";
  return { kind: fault.unknown ? "untrusted" : "chain", why, fix };
}

/** The purposes of a certificate. Several aliases can share one Secret, or one directory on a host. */
export function purposesIn(spec: EtcdSpec, { alias, secretName }: LeafSpec): Purpose[] {
  const sharing = (spec.tls?.certificates ?? []).filter((other) => other.secretName === secretName);
  const dialsItself = alias === "server" && gatewayDials(spec) && !mayLackClientAuth(spec);
  return purposesOf(alias, ...sharing.map((other) => other.alias), ...(dialsItself ? (["client"] as const) : []));
}

/** Whether the HTTP gateway presents the server certificate to its own member, which asks for a client certificate. */
function gatewayDials({ tls, extraArgs }: EtcdSpec): boolean {
  return tls?.client.auth !== "none" && !tls?.client.allowedNames && extraArgs["enable-grpc-gateway"] !== "false";
}

/** An issuer for the server alone may be a public CA, and installers of hosts often issue for the server alone. */
function mayLackClientAuth({ tls, hosts }: EtcdSpec): boolean {
  return hosts !== undefined || !same(certificateOf(tls, "server")?.issuerRef, certificateOf(tls, "peer")?.issuerRef);
}

/** Set if this server certificate (PEM) makes the gateway fail. Only where it `mayLackClientAuth` is that no fault. */
export function gatewayFault(spec: EtcdSpec, certificate: string): LeafFault | undefined {
  const fault = gatewayDials(spec) ? usagesFault(certificate, ["server auth", "client auth"]) : undefined;
  const off = `If all clients use gRPC, you can set ${keyName("extraArgs.enable-grpc-gateway")} to false instead`;
  return fault && { ...fault, why: `${fault.why}, so the HTTP gateway fails`, fix: `${fault.fix}. ${off}` };
}

/** Why these members cannot present a certificate (PEM) as `alias`, whichever CAs they trust and whatever the config is. */
export function unfitFor(alias: "server" | "peer", certificate: string, hosts: string[]): LeafFault | undefined {
  const [leaf] = certificatesOf(certificate);
  const missing = leaf ? hosts.filter((name) => !isValidFor(leaf, name)) : [];
  return missing.length > 0 ? unnamed(missing) : leaf && usagesFault(certificate, purposesOf(alias));
}

/**
 * The names that clients and peers verify on Kubernetes. For clients, a wildcard covers the members. Peers need each
 * exact name, because a member checks the address of an incoming connection against the peer's certificate.
 */
function namesFault(leaf: X509Certificate, alias: Alias, spec: EtcdSpec): LeafFault | undefined {
  if (alias !== "server" && alias !== "peer") return undefined;
  const members = Array.from({ length: spec.replicas }, (_, ordinal) => memberHost(spec, ordinal));
  const service = `${clientServiceName(spec)}.${spec.namespace}.svc.${spec.clusterDomain}`;
  const peers = spec.service?.stablePeers ? peerServiceHosts(spec, spec.replicas) : [];
  const uncovered = [...members, ...(alias === "peer" ? peers : [service])].filter((name) => !isValidFor(leaf, name));
  const exact = new Set(subjectAltNames(leaf.toString()));
  const inexact = members.filter((name) => alias === "peer" && !exact.has(`DNS:${name}`) && isValidFor(leaf, name));
  if (inexact.length === 0) return uncovered.length > 0 ? unnamed(uncovered) : undefined;
  const fault = unnamed([...inexact, ...uncovered]);
  const wildcard =
    "Its wildcard is not enough: members match that only against reverse DNS, which can lag for half a minute after a restart";
  return { ...fault, why: `${fault.why}. ${wildcard}` };
}

function unnamed(names: string[]): LeafFault {
  return { kind: "names", why: `does not name ${names.join(", ")}`, fix: "Issue it with these names" };
}

/** Names that the spec requests and the certificate lacks, for example because it was issued for an older spec. */
export function checkNames(material: SecretMaterial, asked: LeafSpec): string | undefined {
  const fault = requestFault(material, asked, []);
  return fault && `the certificate ${fault.why}`;
}

function missingNames(names: Set<string>, asked: LeafSpec): string[] {
  const has = (prefix: string, value: string) => names.has(`${prefix}:${value}`);
  const ips = new Set(
    [...names].flatMap((name) => (name.startsWith("IP Address:") ? [canonicalIp(name.slice(11))] : [])),
  );
  return [
    ...asked.dnsNames.filter((name) => !has("DNS", name)),
    ...asked.ipAddresses.filter((ip) => !ips.has(canonicalIp(ip))),
    ...asked.uris.filter((uri) => !has("URI", uri)),
    ...asked.emailAddresses.filter((email) => !has("email", email)),
  ];
}
