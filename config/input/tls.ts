import * as z from "zod";
import { type Check, flag, list, scalar, section, text, wholeNumber } from "../fields";
import { canonicalIp, durationSeconds, isCertificateDnsName, isDnsSubdomain, isEmail, isUri } from "../formats";
import { containsCertificate, containsPrivateKey, orFault, PemError, readCas } from "../pem";
import type { ClientTlsSpec, TlsSpec } from "../types";
import { CIPHER_SUITE, CIPHER_SUITES } from "./cipher-suites";

export const CERT_MANAGER_GROUP = "cert-manager.io";
export const DEFAULT_CLIENT: ClientTlsSpec = { auth: "required", alsoPlaintext: false };
export const DEFAULT_RESTART: TlsSpec["restartPolicy"] = "IfRequired";

/** All values of cert-manager's KeyUsage. */
const USAGES = [
  "signing",
  "digital signature",
  "content commitment",
  "key encipherment",
  "key agreement",
  "data encipherment",
  "cert sign",
  "crl sign",
  "encipher only",
  "decipher only",
  "any",
  "server auth",
  "client auth",
  "code signing",
  "email protection",
  "s/mime",
  "ipsec end system",
  "ipsec tunnel",
  "ipsec user",
  "timestamping",
  "ocsp signing",
  "microsoft sgc",
  "netscape sgc",
] as const;

export const NOT_EMPTY: Check<string> = {
  test: (v) => v.trim() !== "",
  rule: "must not be empty",
  fix: "Leave the key out",
};

export const OBJECT_NAME: Check<string> = {
  test: isDnsSubdomain,
  rule: "must be a DNS subdomain: lower-case letters, digits, `-` and `.`, at most 253 characters",
  fix: "Write the name of the object as `kubectl get` prints it",
};

export const GO_DURATION: Check<string> = {
  test: (v) => durationSeconds(v) !== undefined,
  rule: "must be a Go duration: numbers with the units h, m, s, ms",
  fix: "Write days as hours, such as `2160h` for 90 days",
};

/** A Go duration; `minimum` is one, too. */
function duration(minimum: string) {
  return text(GO_DURATION, {
    test: (v) => durationSeconds(v)! >= durationSeconds(minimum)!,
    rule: `must be at least ${minimum}`,
    fix: `Write ${minimum} or more, such as \`2160h\``,
  });
}

/** RFC 5280, ub-common-name. */
const COMMON_NAME: Check<string> = {
  test: (v) => v.trim() !== "" && Buffer.byteLength(v) <= 64,
  rule: "must be 1 to 64 bytes long",
  fix: "Shorten it; put additional names into dnsNames",
};

const issuerRef = section({
  apiGroup: text(OBJECT_NAME)
    .prefault(CERT_MANAGER_GROUP)
    .describe("API group of the issuer. Any other group than cert-manager's names an external issuer."),
  kind: text(NOT_EMPTY)
    .prefault("Issuer")
    .describe("`Issuer` (in the cluster's namespace) or `ClusterIssuer`. External issuers may be of any kind."),
  name: text(OBJECT_NAME).describe("Name of the issuer. It must exist and be Ready before TLS is added."),
});

const texts = () => list(text(NOT_EMPTY)).optional();

const subject = section({
  organizations: texts().describe("O of the certificate's subject."),
  countries: texts().describe("C of the certificate's subject, two letters each."),
  organizationalUnits: texts().describe("OU of the certificate's subject."),
  localities: texts().describe("L of the certificate's subject."),
  provinces: texts().describe("ST of the certificate's subject."),
  streetAddresses: texts().describe("STREET of the certificate's subject."),
  postalCodes: list(scalar(NOT_EMPTY)).optional().describe("Postal codes of the certificate's subject."),
  serialNumber: scalar(NOT_EMPTY).optional().describe("serialNumber of the subject (not of the certificate)."),
});

const algorithm = z.enum(["RSA", "ECDSA", "Ed25519"]);
const keySize = wholeNumber()
  .optional()
  .describe("Bits. RSA: 2048 (default) to 8192. ECDSA: 256 (default), 384 or 521. Ed25519: leave it out.");

const privateKey = section({
  algorithm: algorithm.prefault("RSA").describe("Algorithm of the key. Changing it reissues the certificate."),
  size: keySize,
  encoding: z
    .enum(["PKCS1", "PKCS8"])
    .optional()
    .describe("Format of the key in the Secret. Default: PKCS1; with Ed25519 always PKCS8."),
  rotationPolicy: z.enum(["Always", "Never"]).optional().meta({
    description:
      "`Always`: every new certificate gets a new key. `Never`: the key is kept, and its algorithm and size cannot be changed.",
    default: "Always",
  }),
});

const certificate = section({
  alias: z
    .enum(["server", "peer", "client", "metrics-exporter"])
    .describe(
      "Purpose of the certificate: `server` (port 2379), `peer` (port 2380), `client` (for the administrator, CN root) or `metrics-exporter` (exists only if you list it).",
    ),
  issuerRef: issuerRef.optional().describe("Issuer of this certificate. Default: `tls.issuerRef`."),
  sameAs: z
    .enum(["server"])
    .optional()
    .describe(
      "Only for the alias `client`: the administrator uses the server's certificate instead of a separate one.",
    ),
  secretName: text(OBJECT_NAME)
    .optional()
    .describe(
      "Secret for the certificate. Each certificate needs its own. Default: `<name>-<alias>-cert`; with `tls.ca`, `<name>-<alias>-own-cert`.",
    ),
  commonName: text(COMMON_NAME)
    .optional()
    .describe(
      "CN of the subject, at most 64 bytes. etcd's authentication takes the CN of a client certificate as the user name. Default: the name of the Service; for `client`, `root`.",
    ),
  subject: subject.optional().describe("Fields of the subject other than the common name."),
  duration: duration("1h")
    .optional()
    .describe(
      "Lifetime as a Go duration, at least 1h. Default: cert-manager's 2160h (90 days); with `tls.ca`, 8760h (a year), because only `pulumi up` renews those certificates.",
    ),
  renewBefore: duration("5m")
    .optional()
    .describe(
      "How long before its expiry the certificate is renewed, as a Go duration: at least 5m, and less than the lifetime. Default: a third of the lifetime.",
    ),
  dnsNames: list(
    text({
      test: (v) => isCertificateDnsName(v.toLowerCase()),
      rule: "must be a DNS name; only its first label may be `*`",
      fix: "Write a name such as `etcd.example.org` or `*.example.org`; put IP addresses into ipAddresses",
    }),
  )
    .optional()
    .describe("Additional DNS names. The names that the cluster needs are always included."),
  ipAddresses: list(
    text({
      test: (v) => canonicalIp(v) !== undefined,
      rule: "must be an IP address",
      fix: "Write an address such as `10.32.0.1` or `fd00::1`; put names into dnsNames",
    }),
  )
    .optional()
    .describe("Additional IP addresses. The loopback addresses are always included."),
  uris: list(
    text({ test: isUri, rule: "must be an absolute URI", fix: "Write a URI such as `spiffe://example.org/etcd`" }),
  )
    .optional()
    .describe("URI names."),
  emailAddresses: list(
    text({ test: isEmail, rule: "must be an e-mail address", fix: "Write an address such as `etcd@example.org`" }),
  )
    .optional()
    .describe("E-mail addresses."),
  privateKey: privateKey.optional().describe("The certificate's key."),
  usages: list(z.enum(USAGES))
    .optional()
    .describe("Additional key usages, in cert-manager's words. The usages that etcd needs are always included."),
});

const ca = section({
  commonName: text(COMMON_NAME)
    .optional()
    .describe(
      "CN of the CA's subject, at most 64 bytes. Default: `<name> CA`; from generation 2 on, `<name> CA <generation>`.",
    ),
  subject: subject.optional().describe("Fields of the CA's subject other than the common name."),
  privateKey: section({ algorithm: algorithm.prefault("ECDSA").describe("Algorithm of the key."), size: keySize })
    .prefault({})
    .describe("The CA's key. It exists only in the Pulumi state, encrypted."),
  duration: duration("1h").prefault("87600h").describe("Lifetime of the CA as a Go duration in whole hours."),
  renewBefore: duration("1h")
    .optional()
    .describe(
      "How long before its expiry an update replaces the CA, as a Go duration in whole hours. Nothing replaces it between updates. Default: a tenth of the lifetime.",
    ),
  generation: wholeNumber({
    test: (v) => v >= 1,
    rule: "must be 1 or more",
    fix: "Count up from 1: each new number creates a new CA",
  })
    .prefault(1)
    .describe(
      "A new number replaces the CA and its key: members first trust both CAs, then every certificate is reissued, then the old CA is removed.",
    ),
});

const secretOf = (alias: string) =>
  text(OBJECT_NAME).describe(`Secret with the ${alias} certificate: tls.crt, tls.key and ca.crt.`);

const secrets = section({
  server: secretOf("server"),
  peer: secretOf("peer"),
  client: secretOf("client"),
  "metrics-exporter": secretOf("metrics exporter's").optional(),
});

const client = section({
  auth: z
    .enum(["required", "none"])
    .prefault(DEFAULT_CLIENT.auth)
    .describe(
      "`required`: clients need a certificate of a trusted CA. `none`: only the server shows a certificate, and any client can connect.",
    ),
  alsoPlaintext: flag()
    .prefault(DEFAULT_CLIENT.alsoPlaintext)
    .describe(
      "Serves plaintext in addition to TLS on port 2379, so that clients can migrate one at a time. While it is true, adding or removing TLS stops when the peers are done. The next update without it completes the change.",
    ),
});

/** Why the CAs cannot be read, and the fix; empty if they can. */
function caFault(pem: string): string {
  const found = orFault(() => readCas(pem));
  return found instanceof PemError ? `It ${found.message}` : "";
}

export const CERTIFICATES: Check<string>[] = [
  {
    test: (v) => !containsPrivateKey(v),
    rule: "must not contain a private key",
    fix: "Remove the key: members need only the CA's certificate, and a stack's config file must not contain keys",
  },
  {
    test: containsCertificate,
    rule: "must contain a certificate in PEM",
    fix: caFault,
  },
  {
    test: (v) => caFault(v) === "",
    rule: "must contain only certificates that can be read",
    fix: caFault,
  },
];

const OBJECT_KEY: Check<string> = {
  test: (v) => /^[-._a-zA-Z0-9]{1,253}$/.test(v) && v !== "." && v !== "..",
  rule: "must be a key of a ConfigMap or Secret: letters, digits, `-`, `_` and `.`",
  fix: "Write the key as `kubectl describe` prints it, such as `ca.crt`",
};

const reference = (kind: string) =>
  section({
    name: text(OBJECT_NAME).describe(`Name of a ${kind} in the cluster's namespace.`),
    key: text(OBJECT_KEY).prefault("ca.crt").describe("Key that contains the certificates."),
  });

const trustedCa = section({
  pem: text(...CERTIFICATES)
    .optional()
    .describe("CA certificates in PEM, without keys."),
  configMap: reference("ConfigMap").optional().describe("ConfigMap with the certificates."),
  secret: reference("Secret").optional().describe("Secret with the certificates. Its other keys are not read."),
});

export const tls = section({
  // Optional here, because `tls` needs exactly one of issuerRef, ca and secrets.
  issuerRef: issuerRef
    .optional()
    .describe(
      "The cert-manager issuer of the cluster's certificates. Changing it reissues all of them. `tls` needs exactly one of issuerRef, ca and secrets.",
    ),
  ca: ca
    .optional()
    .describe(
      "The cluster's own CA, for clusters without cert-manager. `ca: {}` uses every default. Only `pulumi up` renews its certificates.",
    ),
  secrets: secrets
    .optional()
    .describe(
      "Secrets in the cluster's namespace that are maintained elsewhere (Vault agent, CI, a corporate PKI). Members use copies. An update refreshes the copies once every member trusts their CA.",
    ),
  certificates: list(certificate)
    .prefault([])
    .describe("Settings of single certificates, each alias once. Certificates that are not listed use the defaults."),
  rotate: scalar(NOT_EMPTY)
    .optional()
    .describe(
      "A token of your choice, such as a date. Each new value reissues every certificate once. TLS must be on already. With `tls.ca`, removing the token reissues them, too.",
    ),
  restartPolicy: z
    .enum(["IfRequired", "Always"])
    .prefault(DEFAULT_RESTART)
    .describe(
      "`IfRequired`: members load new certificates without a restart, and restart only if the set of trusted CAs changes. `Always`: members restart one at a time after every reissue and rotation. Changing the policy itself restarts them once.",
    ),
  client: client.prefault({}).describe("How members serve clients on port 2379 while TLS is on."),
  trustedCAs: list(trustedCa)
    .prefault([])
    .describe(
      "Additional CAs that members accept, each from one source: PEM, a ConfigMap or a Secret. The trust bundle contains them in addition to the issuers' CAs.",
    ),
  minVersion: z
    .enum(["TLS1.2", "TLS1.3"])
    .optional()
    .describe(
      "Oldest TLS version that members use with clients and with each other. Default: etcd's own default, TLS1.2.",
    ),
  cipherSuites: list(text(...CIPHER_SUITE).meta({ enum: [...CIPHER_SUITES] }))
    .prefault([])
    .describe(
      "Cipher suites for TLS 1.2, in Go's names. Default: Go's own selection. The suites of TLS 1.3 cannot be chosen.",
    ),
});

export type TlsInput = z.output<typeof tls>;
export type CertificateInput = z.output<typeof certificate>;
export type CaInput = z.output<typeof ca>;
export type IssuerRefInput = z.output<typeof issuerRef>;
