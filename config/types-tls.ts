/** Reference to a cert-manager issuer (`spec.issuerRef` of a Certificate). */
export interface IssuerRef {
  apiGroup: string;
  kind: string;
  name: string;
}

/** The purpose of a certificate. `metrics-exporter` exists only if the user lists it. */
export type Alias = "server" | "peer" | "client" | "metrics-exporter";

/** Identifies a certificate within a cluster: an alias, or `client-<name>` for an entry of `tls.clients`. */
export type LeafAlias = Alias | `client-${string}`;

/** The source of a cluster's certificates: cert-manager, the cluster's own CA, or externally managed Secrets. */
export type CertificateSource = "issuer" | "ca" | "secrets";

/** Exactly one of `issuerRef`, `ca` and `secrets` is present. */
export interface TlsSpec {
  issuerRef?: IssuerRef;
  /** The cluster's own issuer. `issuerRef` then names it. */
  issuer?: IssuerSettings;
  ca?: CaSpec;
  secrets?: GivenSecrets;
  /** The certificates of the cluster, in the order server, peer, client, metrics-exporter. */
  certificates: CertificateSpec[];
  /** Application certificates; absent if there are none. */
  clients?: LeafSpec[];
  /**
   * The `tls.clients` entries that say how they pick up new files, or that add Secret metadata; absent if there are
   * none.
   */
  applications?: ApplicationSpec[];
  trustBundle?: AddedMetadata;
  /** Whether certificates omit localhost, short names, the wildcard and loopback addresses. */
  qualifiedNamesOnly?: true;
  /** Whether a CA rotation pauses while members trust both CAs and serve the old server certificate. */
  pauseCAChange?: true;
  /** A token of the user's choice: each new value reissues every certificate once. */
  rotate?: string;
  client: ClientTlsSpec;
  /** Absent: the peer port admits every certificate of a trusted CA. */
  peer?: { membersOnly: true };
  /** CAs that members accept in addition to the issuers' CAs. They are part of the trust bundle. */
  trustedCAs: TrustedCa[];
  /** Absent: etcd's default. */
  minVersion?: TlsVersion;
  /** TLS 1.2 cipher suites, by their Go names. Empty: Go's defaults. */
  cipherSuites: string[];
  /** Whether members restart after every reissue and rotation, or only if they cannot load a change without a restart. */
  restartPolicy: "IfRequired" | "Always";
}

/** Kept separate from the application's certificate, because changing these settings reissues nothing. */
export interface ApplicationSpec extends AddedMetadata {
  alias: LeafAlias;
  /** Workloads to restart, such as `deployment/storefront`. */
  restart?: string[];
  reloads?: true;
}

/** Labels and annotations that the config adds to an object. A map that is present is never empty. */
export interface AddedMetadata {
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
}

export type TlsVersion = "TLS1.2" | "TLS1.3";

/** How members serve clients while TLS is on. */
export interface ClientTlsSpec {
  /** Whether clients need a certificate. With `verify` it names no user, and with `none` any client can connect. */
  auth: "required" | "verify" | "none";
  /** Whether port 2379 serves plaintext in addition to TLS. While true, the client port stays at the `bridge` stage. */
  alsoPlaintext: boolean;
  /** Names admitted in addition to those in the cluster's own certificates, sorted. Absent: any name. */
  allowedNames?: string[];
}

/** The CA settings of a cert-manager issuer that the program creates. */
export interface IssuerSettings {
  commonName: string;
  subject: SubjectSpec;
  privateKey: KeySpec;
  /** A Go duration. */
  duration: string;
  /** Each new number creates a new CA, and a new issuer. */
  generation: number;
  /** The issuer that signs the CA. Absent: the CA is self-signed. */
  issuerRef?: IssuerRef;
}

/** An issuer that the program creates, with its name and location. */
export interface IssuerSpec extends IssuerSettings {
  /** Name prefix of the issuer's objects. */
  name: string;
  /** Namespace of the CA, and of the issuer if `kind` is `Issuer`. */
  namespace: string;
  kind: "Issuer" | "ClusterIssuer";
  commonMetadata?: AddedMetadata;
}

/** CA certificates, as PEM text or in an object in the cluster's namespace. */
export type TrustedCa =
  { pem: string } | { configMap: { name: string; key: string } } | { secret: { name: string; key: string } };

/** The cluster's own CA. The program creates it; its key exists only in the Pulumi state. */
export interface CaSpec {
  commonName: string;
  subject: SubjectSpec;
  privateKey: KeySpec;
  /** Go durations in whole hours, such as `87600h`. */
  duration: string;
  renewBefore: string;
  /** Each new number creates a new CA. */
  generation: number;
}

/** Algorithm and size of a key. */
export interface KeySpec {
  algorithm: "RSA" | "ECDSA" | "Ed25519";
  /** Bits; absent with Ed25519. */
  size?: number;
}

/** Names of externally managed Secrets in the cluster's namespace, each with `tls.crt`, `tls.key` and `ca.crt`. */
export type GivenSecrets = Partial<Record<Alias, string>>;

export interface CertificateSpec extends LeafSpec {
  alias: Alias;
}

export interface LeafSpec {
  alias: LeafAlias;
  /** Set only if the source is `issuer`. */
  issuerRef?: IssuerRef;
  /** Set if the client uses the server certificate instead of its own. */
  sameAs?: "server";
  secretName: string;
  /** Each change revokes the certificates so far. Absent: 1. */
  generation?: number;
  /** Empty: no common name. */
  commonName: string;
  subject: SubjectSpec;
  /**
   * Go durations, such as `2160h`. Absent: cert-manager's defaults (90 days, renewal after two thirds). Always present
   * with the cluster's own CA.
   */
  duration?: string;
  renewBefore?: string;
  /** Required names first, then the user's; no duplicates. */
  dnsNames: string[];
  ipAddresses: string[];
  uris: string[];
  emailAddresses: string[];
  privateKey: KeySpec & {
    encoding: "PKCS1" | "PKCS8";
    rotationPolicy: "Always" | "Never";
  };
  /** cert-manager key usages, such as `server auth`. */
  usages: string[];
}

export interface SubjectSpec {
  organizations?: string[];
  countries?: string[];
  organizationalUnits?: string[];
  localities?: string[];
  provinces?: string[];
  streetAddresses?: string[];
  postalCodes?: string[];
  serialNumber?: string;
}
