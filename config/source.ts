import type { AddedMetadata, Alias, CaSpec, CertificateSource, LeafAlias, LeafSpec, TlsSpec } from "./types";

/** In the order of `tls.certificates` in the spec. */
export const ALIASES: readonly Alias[] = ["server", "peer", "client", "metrics-exporter"];

/** The source of a cluster's certificates. */
export function certificateSource(tls: { ca?: unknown; secrets?: unknown }): CertificateSource {
  if (tls.ca) return "ca";
  return tls.secrets ? "secrets" : "issuer";
}

/** Whether two settings of `tls.ca` give a CA with the same name and key. Its lifetime may differ. */
export function isSameCa(one: CaSpec, other: CaSpec): boolean {
  const identity = ({ generation, commonName, subject, privateKey }: CaSpec): string => {
    const parts = Object.entries(subject).filter(([, value]) => value?.length);
    return JSON.stringify([generation, commonName, parts.sort(), privateKey.algorithm, privateKey.size]);
  };
  return identity(one) === identity(other);
}

type WithLeaves = Pick<TlsSpec, "certificates" | "clients">;

/** The distinct certificates, with application certificates last. Omits those that have `sameAs`. */
export function ownCertificates(tls: WithLeaves | undefined): LeafSpec[] {
  return [...(tls?.certificates ?? []).filter(({ sameAs }) => sameAs === undefined), ...(tls?.clients ?? [])];
}

/** The certificates that only clients present. On hosts, root may use the server's without `sameAs`. */
export function revocableLeaves(tls: WithLeaves | undefined): LeafSpec[] {
  const server = certificateOf(tls, "server")?.secretName;
  return ownCertificates(tls).filter(({ alias, secretName }) => alias !== "peer" && secretName !== server);
}

/** The certificate for an alias; undefined without TLS, or if there is no such certificate. */
export function certificateOf<C extends { alias: LeafAlias }, L extends { alias: LeafAlias } = never>(
  tls: { certificates: C[]; clients?: L[] } | undefined,
  alias: LeafAlias,
): C | L | undefined {
  return [...(tls?.certificates ?? []), ...(tls?.clients ?? [])].find((certificate) => certificate.alias === alias);
}

const APPLICATION = "client-";

/** The alias of the entry of `tls.clients` with this name. */
export function applicationAlias(name: string): LeafAlias {
  return `${APPLICATION}${name}`;
}

/** The name in `tls.clients`; undefined for a certificate of the cluster itself. */
export function applicationOf(alias: LeafAlias): string | undefined {
  return alias.startsWith(APPLICATION) ? alias.slice(APPLICATION.length) : undefined;
}

/** The Secret names of `tls.clients`, keyed by application name. */
export function applicationSecrets({ tls }: { tls?: WithLeaves }): Record<string, string> {
  return Object.fromEntries((tls?.clients ?? []).map(({ alias, secretName }) => [applicationOf(alias), secretName]));
}

/** The alias whose usages a certificate has. */
export function roleOf(alias: LeafAlias): Alias {
  return applicationOf(alias) === undefined ? (alias as Alias) : "client";
}

/** The config path of a certificate's settings, for messages. */
export function leafPath(alias: LeafAlias): string {
  const application = applicationOf(alias);
  return application === undefined ? `tls.certificates[${alias}]` : `tls.clients[${application}]`;
}

/** What the config adds to the Secret of a certificate. */
export function secretMetadata(tls: TlsSpec | undefined, alias: LeafAlias): AddedMetadata | undefined {
  const { labels, annotations } = tls?.applications?.find((each) => each.alias === alias) ?? {};
  return (labels ?? annotations) && { ...(labels && { labels }), ...(annotations && { annotations }) };
}
