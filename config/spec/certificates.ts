import { canonicalIp, hoursOf } from "../formats";
import type { CaInput, CertificateInput, TlsInput } from "../input";
import { clientServiceName, headlessServiceName, type Identity, leafSecretName } from "../names";
import { readCas } from "../pem";
import { ALIASES, certificateSource } from "../source";
import type { Alias, CaSpec, CertificateSpec, KeySpec, SubjectSpec, TlsSpec } from "../types";
import type { RequiredSans } from "./sans";

/** cert-manager's default usages. They include neither server auth nor client auth. */
const KEY_USAGES = ["digital signature", "key encipherment"];
/** Members are also clients: of each other, and of themselves through their HTTP gateway, with the server certificate. */
const USAGES: Record<Alias, string[]> = {
  server: [...KEY_USAGES, "server auth", "client auth"],
  peer: [...KEY_USAGES, "server auth", "client auth"],
  client: [...KEY_USAGES, "client auth"],
  "metrics-exporter": [...KEY_USAGES, "client auth"],
};

/** Bits of a key: cert-manager's defaults. */
const KEY_SIZE = { RSA: 2048, ECDSA: 256, Ed25519: undefined };

/** A year, because nothing renews the certificates of the cluster's own CA between updates. */
const OWN_LEAF_DURATION = "8760h";

/**
 * The section `tls` of the spec, with every default filled in. Expects one source of certificates.
 *
 * @param sans names and addresses that the cluster needs in a certificate
 */
export function tlsSpec(input: TlsInput, cluster: Identity, sans: (alias: Alias) => RequiredSans): TlsSpec {
  return {
    issuerRef: input.issuerRef,
    ca: input.ca && caSpec(input.ca, cluster.name),
    secrets: input.secrets,
    certificates: input.secrets ? copies(input.secrets, cluster) : certificates(input, cluster, sans),
    rotate: input.rotate,
    client: input.client,
    trustedCAs: input.trustedCAs.map((ca) => (ca.pem ? { pem: readCas(ca.pem) } : ca)) as TlsSpec["trustedCAs"],
    minVersion: input.minVersion,
    cipherSuites: unique(input.cipherSuites),
    restartPolicy: input.restartPolicy,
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

/** Copies of Secrets that are maintained elsewhere. */
function copies(secrets: NonNullable<TlsInput["secrets"]>, cluster: Identity): CertificateSpec[] {
  const given = ALIASES.filter((alias) => secrets[alias] !== undefined);
  return given.map((alias) => givenCertificate(alias, leafSecretName(cluster, alias, "secrets")));
}

/** A certificate that is issued elsewhere. The spec says only where members find it. */
export function givenCertificate(alias: Alias, secretName: string): CertificateSpec {
  return {
    alias,
    secretName,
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

function certificateSpec(
  input: CertificateInput,
  tls: TlsInput,
  cluster: Identity,
  sans: RequiredSans,
): CertificateSpec {
  const { alias, privateKey = { algorithm: "RSA" } } = input;
  const source = certificateSource(tls);
  // cert-manager has its own defaults for the lifetime.
  const duration = input.duration ?? (tls.ca ? OWN_LEAF_DURATION : undefined);
  return {
    alias,
    issuerRef: tls.issuerRef && (input.issuerRef ?? tls.issuerRef),
    secretName: input.secretName ?? leafSecretName(cluster, alias, source),
    commonName: input.commonName ?? defaultCommonName(alias, cluster),
    subject: subjectSpec(input.subject),
    duration,
    renewBefore: input.renewBefore ?? (tls.ca ? fraction(duration!, 3) : undefined),
    dnsNames: unique([...sans.dnsNames, ...(input.dnsNames ?? []).map((name) => name.toLowerCase())]),
    ipAddresses: unique([...sans.ipAddresses, ...(input.ipAddresses ?? []).map((ip) => canonicalIp(ip)!)]),
    uris: unique(input.uris ?? []),
    emailAddresses: unique(input.emailAddresses ?? []),
    privateKey: {
      ...keySpec(privateKey),
      encoding: privateKey.encoding ?? (privateKey.algorithm === "Ed25519" ? "PKCS8" : "PKCS1"),
      rotationPolicy: privateKey.rotationPolicy ?? "Always",
    },
    usages: unique([...USAGES[alias], ...(input.usages ?? [])]),
  };
}

function defaultCommonName(alias: Alias, cluster: Identity): string {
  switch (alias) {
    case "server":
      return clientServiceName(cluster);
    case "peer":
      return headlessServiceName(cluster);
    case "client":
      // etcd takes the common name as the user, and root is etcd's administrator.
      return "root";
    case "metrics-exporter":
      return "metrics-exporter";
  }
}

function keySpec({ algorithm, size }: KeySpec): KeySpec {
  return { algorithm, size: size ?? KEY_SIZE[algorithm] };
}

/** Without empty lists: they mean the same as absent ones, and must not show up as a change. */
function subjectSpec(subject: SubjectSpec = {}): SubjectSpec {
  return Object.fromEntries(Object.entries(subject).filter(([, value]) => value.length > 0));
}

/** A part of a Go duration, in whole hours. */
function fraction(duration: string, divisor: number): string {
  return `${Math.floor(hoursOf(duration) / divisor)}h`;
}

function unique(values: string[]): string[] {
  return [...new Set(values)];
}
