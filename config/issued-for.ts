import { certificateSource, ownCertificates } from "./source";
import type { EtcdSpec } from "./types";

/** The part of a spec that determines the issued certificates, and therefore which CAs members must trust first. */
export function issuedFor({ tls }: EtcdSpec): unknown {
  if (!tls) return undefined;
  const { certificates, clients, trustedCAs, rotate } = tls;
  if (certificateSource(tls) === "issuer") return [trustedCAs, certificates, clients ?? null, rotate ?? null];
  // Members must admit the qualified names, and their users must exist, before certificates carry those names.
  const qualified = tls.qualifiedNamesOnly ? [ownCertificates(tls).map(({ commonName }) => commonName)] : [];
  return [trustedCAs, certificates.map(({ issuerRef }) => issuerRef ?? null), ...qualified];
}
