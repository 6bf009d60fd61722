import { mergedMetadata } from "../common-metadata";
import { canonicalIp, hoursOf } from "../formats";
import {
  type CaInput,
  canonicalWorkload,
  type ListedLeaf,
  listedLeaves,
  MAX_COMMON_NAME,
  type TlsInput,
} from "../input";
import {
  clientServiceName,
  headlessServiceName,
  type Identity,
  leafSecretName,
  ownClientName,
  qualifiedClientName,
  qualifiedName,
} from "../names";
import { readCas } from "../pem";
import { ALIASES, applicationAlias, applicationOf, certificateSource, roleOf } from "../source";
import type { Alias, ApplicationSpec, CaSpec, CertificateSpec, LeafAlias, LeafSpec, TlsSpec } from "../types";
import { keySpec, subjectSpec } from "./fields";
import { issuerRefOf, issuerSettings, ownIssuerName } from "./issuer";
import { NO_SANS, type RequiredSans } from "./sans";

/** cert-manager's default usages. They include neither server auth nor client auth. */
const KEY_USAGES = ["digital signature", "key encipherment"];
/** Members are also clients: of each other, and of themselves through their HTTP gateway, with the server certificate. */
const USAGES: Record<Alias, string[]> = {
  server: [...KEY_USAGES, "server auth", "client auth"],
  peer: [...KEY_USAGES, "server auth", "client auth"],
  client: [...KEY_USAGES, "client auth"],
  "metrics-exporter": [...KEY_USAGES, "client auth"],
};

/** A year, because nothing renews the certificates of the cluster's own CA between updates. */
const OWN_LEAF_DURATION = "8760h";

/**
 * The `tls` section of the spec, with every default filled in. Expects exactly one certificate source.
 *
 * @param sans names and addresses that the cluster needs in a certificate
 */
export function tlsSpec(given: TlsInput, cluster: Identity, sans: (alias: Alias) => RequiredSans): TlsSpec {
  const name = ownIssuerName(cluster);
  const issuer = given.issuer && issuerSettings(given.issuer, name);
  const input = issuer ? { ...given, issuerRef: issuerRefOf({ ...issuer, name, kind: "Issuer" }) } : given;
  const applications = listedLeaves({ ...input, certificates: [] });
  const clients = applications.map((entry) => certificateSpec(entry, input, cluster, NO_SANS));
  return {
    issuerRef: input.issuerRef,
    issuer,
    ca: input.ca && caSpec(input.ca, cluster.name),
    secrets: input.secrets,
    certificates: input.secrets ? copies(input, cluster) : certificates(input, cluster, sans),
    clients: clients.length > 0 ? clients : undefined,
    applications: applicationSpecs(input),
    trustBundle: mergedMetadata(input.trustBundle),
    qualifiedNamesOnly: input.qualifiedNamesOnly || undefined,
    pauseCAChange: input.pauseCAChange || undefined,
    rotate: input.rotate,
    ...admissionSpec(admittingOwnClients(input, cluster)),
    trustedCAs: input.trustedCAs.map((ca) => (ca.pem ? { pem: readCas(ca.pem) } : ca)) as TlsSpec["trustedCAs"],
    minVersion: input.minVersion,
    cipherSuites: unique(input.cipherSuites),
    restartPolicy: input.restartPolicy,
  };
}

/** Undefined: any name. */
function namesIn(allowedNames: TlsInput["client"]["allowedNames"]): string[] | undefined {
  return allowedNames === "any" ? undefined : allowedNames;
}

/** Lists the qualified client name, so that members admit it before certificates gain it and until they lose it. */
function admittingOwnClients(tls: TlsInput, cluster: Identity): TlsInput {
  const allowedNames = namesIn(tls.client.allowedNames);
  if (!tls.qualifiedNamesOnly || !allowedNames) return tls;
  return { ...tls, client: { ...tls.client, allowedNames: [...allowedNames, qualifiedClientName(cluster)] } };
}

function applicationSpecs({ clients = [] }: TlsInput): ApplicationSpec[] | undefined {
  const all = clients.map(({ name, restart = [], reloads, ...entry }) => ({
    alias: applicationAlias(name),
    ...(restart.length > 0 && { restart: unique(restart.map((ref) => canonicalWorkload(ref)!)) }),
    ...(reloads && { reloads }),
    ...mergedMetadata(entry),
  }));
  const declared = all.filter(
    ({ restart, reloads, labels, annotations }) => restart || reloads || labels || annotations,
  );
  return declared.length > 0 ? declared : undefined;
}

/** Who may connect to the client and peer ports. */
export function admissionSpec({
  client: { allowedNames, ...client },
  peer,
  issuer,
}: Pick<TlsInput, "client" | "peer" | "issuer">): Pick<TlsSpec, "client" | "peer"> {
  const names = namesIn(allowedNames)?.map((name) => canonicalIp(name) ?? name.toLowerCase());
  return {
    client: { ...client, ...(names && { allowedNames: unique(names).sort() }) },
    ...((peer?.membersOnly ?? issuer !== undefined) && { peer: { membersOnly: true } }),
  };
}

function caSpec({ generation, duration, renewBefore, ...input }: CaInput, name: string): CaSpec {
  return {
    commonName: input.commonName ?? `${name} CA${generation === 1 ? "" : ` ${generation}`}`,
    subject: subjectSpec(input.subject),
    privateKey: keySpec(input.privateKey),
    duration,
    renewBefore: renewBefore ?? fraction(duration, 10),
    generation,
  };
}

/** Copies of externally managed Secrets. */
function copies(tls: TlsInput, cluster: Identity): CertificateSpec[] {
  const given = ALIASES.filter((alias) => tls.secrets![alias] !== undefined);
  return given.map((alias) => givenCertificate(alias, leafSecretName(cluster, alias, "secrets"), tls.certificates));
}

/** The default is left out, so that writing it down changes nothing. */
function generationOf({ generation = 1 }: { generation?: number | undefined } = {}): Pick<LeafSpec, "generation"> {
  return generation === 1 ? {} : { generation };
}

/** A certificate that is issued elsewhere. The spec says only where members find it. */
export function givenCertificate(
  alias: Alias,
  secretName: string,
  listed: TlsInput["certificates"] = [],
): CertificateSpec {
  return {
    alias,
    secretName,
    ...generationOf(listed.find((each) => each.alias === alias)),
    commonName: "",
    subject: {},
    dnsNames: [],
    ipAddresses: [],
    uris: [],
    emailAddresses: [],
    privateKey: { ...keySpec({ algorithm: "RSA" }), encoding: "PKCS1", rotationPolicy: "Always" },
    usages: [],
  };
}

function certificates(tls: TlsInput, cluster: Identity, sans: (alias: Alias) => RequiredSans): CertificateSpec[] {
  const make = (alias: Alias) => {
    const input = tls.certificates.find((each) => each.alias === alias);
    return certificateSpec(input ?? { alias }, tls, cluster, sans(alias));
  };
  const isListed = (alias: Alias) => tls.certificates.some((each) => each.alias === alias);
  const server = make("server");
  const isShared = tls.certificates.some(({ alias, sameAs }) => alias === "client" && sameAs === "server");
  return [
    server,
    make("peer"),
    isShared ? { ...server, alias: "client", sameAs: "server" } : make("client"),
    ...(isListed("metrics-exporter") ? [make("metrics-exporter")] : []),
  ];
}

function certificateSpec<A extends LeafAlias>(
  input: Omit<ListedLeaf, "path"> & { alias: A },
  tls: TlsInput,
  cluster: Identity,
  sans: RequiredSans,
): LeafSpec & { alias: A } {
  const { alias, privateKey = { algorithm: "RSA" } } = input;
  const role = roleOf(alias);
  const short = applicationOf(alias) ?? defaultCommonName(role, cluster);
  const commonName = input.commonName ?? (tls.qualifiedNamesOnly ? qualifiedCommonName(alias, short, cluster) : short);
  const isClient = role !== "server" && role !== "peer";
  // On the metrics port, etcd rejects a certificate with DNS names unless one of them resolves to the caller's address.
  const isQualified = tls.qualifiedNamesOnly && (role !== "metrics-exporter" || commonName === "");
  // Applications always get the name, so that restricting names later needs no new certificate.
  const isNamed = role !== alias || (isClient && (namesIn(tls.client.allowedNames) !== undefined || isQualified));
  const clientName = tls.qualifiedNamesOnly ? qualifiedClientName(cluster) : ownClientName(cluster);
  const required = [...sans.dnsNames, ...(isNamed ? [clientName] : [])];
  const source = certificateSource(tls);
  // cert-manager has its own defaults for the lifetime.
  const duration = input.duration ?? (tls.ca ? OWN_LEAF_DURATION : undefined);
  return {
    alias,
    issuerRef: tls.issuerRef && (input.issuerRef ?? tls.issuerRef),
    secretName: input.secretName ?? leafSecretName(cluster, alias, source),
    ...generationOf(input),
    commonName,
    subject: subjectSpec(input.subject),
    duration,
    renewBefore: input.renewBefore ?? (tls.ca ? fraction(duration!, 3) : undefined),
    dnsNames: unique([...required, ...(input.dnsNames ?? []).map((name) => name.toLowerCase())]),
    ipAddresses: unique([...sans.ipAddresses, ...(input.ipAddresses ?? []).map((ip) => canonicalIp(ip)!)]),
    uris: unique(input.uris ?? []),
    emailAddresses: unique(input.emailAddresses ?? []),
    privateKey: {
      ...keySpec(privateKey),
      encoding: privateKey.encoding ?? (privateKey.algorithm === "Ed25519" ? "PKCS8" : "PKCS1"),
      rotationPolicy: privateKey.rotationPolicy ?? "Always",
    },
    usages: unique([...USAGES[role], ...(input.usages ?? [])]),
  };
}

/**
 * The cluster's own certificates omit a common name that is too long. An application would lose its user, so a rule
 * rejects that case.
 */
function qualifiedCommonName(alias: LeafAlias, short: string, cluster: Identity): string {
  const name = qualifiedName(cluster, short);
  return name.length > MAX_COMMON_NAME && applicationOf(alias) === undefined ? "" : name;
}

function defaultCommonName(alias: Alias, cluster: Identity): string {
  switch (alias) {
    case "server":
      return clientServiceName(cluster);
    case "peer":
      return headlessServiceName(cluster);
    case "client":
      // etcd uses the common name as the user name, and root is etcd's administrator.
      return "root";
    case "metrics-exporter":
      return "metrics-exporter";
  }
}

/** A fraction of a Go duration, in whole hours. */
function fraction(duration: string, divisor: number): string {
  return `${Math.floor(hoursOf(duration) / divisor)}h`;
}

function unique(values: string[]): string[] {
  return [...new Set(values)];
}
