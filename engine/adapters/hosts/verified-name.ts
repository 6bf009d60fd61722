import { X509Certificate } from "node:crypto";

/**
 * The name to verify a member's certificate against, if the certificate lacks the host's name. People often issue
 * certificates for addresses only. The certificate was read on the host itself, so any of its names will do.
 */
export function nameIn(certificate: string | undefined, host: string): { host?: string } {
  if (!certificate?.includes("BEGIN CERTIFICATE")) return {};
  const leaf = new X509Certificate(certificate);
  if (leaf.checkHost(host) !== undefined) return {};
  const names = (leaf.subjectAltName ?? "").split(", ").map((name) => name.split(/:(.*)/));
  const usable = (type: string) => names.find(([found, name = "*"]) => found === type && !name.includes("*"))?.[1];
  const wildcard = names.find(([, name]) => name?.startsWith("*."))?.[1];
  const other = usable("DNS") ?? usable("IP Address") ?? wildcard?.replace("*", "member");
  return other === undefined ? {} : { host: other };
}
