import { X509Certificate } from "node:crypto";
import { isIP, isIPv6 } from "node:net";
import { checkServerIdentity, type PeerCertificate } from "node:tls";

/**
 * Node's check of the server name, which runs after it has verified the chain. Some Node releases, such as 22.23.0 and
 * 24.17.0, never match an IPv6 address, so OpenSSL compares those addresses.
 */
export function checkIdentity(host: string, certificate: PeerCertificate): Error | undefined {
  if (isIPv6(host) && new X509Certificate(certificate.raw).checkIP(host) !== undefined) return undefined;
  return checkServerIdentity(host, certificate);
}

/** The TLS options for a kubeconfig's `tls-server-name`. As in Go, an IP address is verified, but not sent: Node refuses that. */
export function expectedName(name: string | undefined): {
  servername?: string;
  checkServerIdentity?: typeof checkIdentity;
} {
  if (!name) return {};
  if (!isIP(name)) return { servername: name };
  return { servername: "", checkServerIdentity: (_, certificate) => checkIdentity(name, certificate) };
}
