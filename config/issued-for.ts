import { same } from "./same";
import { certificateSource, ownCertificates } from "./source";
import type { EtcdSpec } from "./types";

/** Whether `now` needs no certificate that `before` did not. Removing a client, as after a leak, must not wait for the issuer. */
export function issuesNothingNew(before: EtcdSpec, now: EtcdSpec): boolean {
  const staying = (now.tls?.clients ?? []).map(({ alias }) => alias);
  return same(issuedFor(before, staying), issuedFor(now, staying));
}

/** The part of a spec that determines the issued certificates, and therefore which CAs members must trust first. */
function issuedFor({ tls }: EtcdSpec, staying: string[]): unknown {
  if (!tls) return undefined;
  const { certificates, trustedCAs, rotate } = tls;
  const clients = (tls.clients ?? []).filter(({ alias }) => staying.includes(alias));
  if (certificateSource(tls) === "issuer") return [trustedCAs, certificates, clients, rotate ?? null];
  // Members must admit the qualified names, and their users must exist, before certificates carry those names.
  const qualified = tls.qualifiedNamesOnly ? [ownCertificates(tls).map(({ commonName }) => commonName)] : [];
  return [trustedCAs, certificates.map(({ issuerRef }) => issuerRef ?? null), ...qualified];
}
