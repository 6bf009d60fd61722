import { certificateOf, type EtcdSpec, heldSecretName } from "../config";
import type { MemberTls } from "./types";

/*
 * Until clients trust a new CA, members serve a copy of their old server certificate. No certificate source writes to that
 * Secret, so neither Pulumi nor a renewal by cert-manager can deliver the new certificate too early.
 */

export function withHeldServer<Tls extends MemberTls>(cluster: Pick<EtcdSpec, "name">, tls: Tls): Tls {
  const secretName = heldSecretName(cluster);
  const certificates = tls.certificates.map((each) => (each.alias === "server" ? { ...each, secretName } : each));
  return { ...tls, certificates };
}

export function holdsServer(cluster: Pick<EtcdSpec, "name">, tls: MemberTls | undefined): boolean {
  return certificateOf(tls, "server")?.secretName === heldSecretName(cluster);
}
