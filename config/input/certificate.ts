import * as z from "zod";
import { type Check, list, scalar, section, text, wholeNumber } from "../fields";
import {
  canonicalIp,
  durationSeconds,
  isCertificateDnsName,
  isDnsLabel,
  isDnsSubdomain,
  isEmail,
  isUri,
} from "../formats";
import { CERT_MANAGER_GROUP } from "./constants";
import { metadataKeys } from "./metadata";
import { restartKeys } from "./restart";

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
  fix: "Write the object's metadata.name",
};

export function dnsLabel(fix: string): Check<string> {
  return {
    test: isDnsLabel,
    rule: "must be a DNS label: lower-case letters, digits and `-`, at most 63 characters",
    fix,
  };
}

export const GO_DURATION: Check<string> = {
  test: (v) => durationSeconds(v) !== undefined,
  rule: "must be a Go duration: numbers with the units h, m, s, ms",
  fix: "Write days as hours, such as `2160h` for 90 days",
};

/** A Go duration of at least `minimum`. */
export function duration(minimum: string) {
  return text(GO_DURATION, {
    test: (v) => durationSeconds(v)! >= durationSeconds(minimum)!,
    rule: `must be at least ${minimum}`,
    fix: `Write ${minimum} or more, such as \`2160h\``,
  });
}

/** RFC 5280, ub-common-name. */
export const COMMON_NAME: Check<string> = {
  test: (v) => v.trim() !== "" && Buffer.byteLength(v) <= 64,
  rule: "must be 1 to 64 bytes long",
  fix: "Shorten it; put additional names in dnsNames",
};

export const issuerRef = section({
  apiGroup: text(OBJECT_NAME)
    .prefault(CERT_MANAGER_GROUP)
    .describe("API group of the issuer. Any group other than cert-manager's means an external issuer."),
  kind: text(NOT_EMPTY)
    .prefault("Issuer")
    .describe("`Issuer` (in the cluster's namespace) or `ClusterIssuer`. External issuers may be of any kind."),
  name: text(OBJECT_NAME).describe("Name of the issuer. It must exist and be Ready before TLS is added."),
});

const texts = () => list(text(NOT_EMPTY)).optional();

export const subject = section({
  organizations: texts().describe("Organizations (O) of the certificate's subject."),
  countries: texts().describe("Countries (C) of the certificate's subject, two letters each."),
  organizationalUnits: texts().describe("Organizational units (OU) of the certificate's subject."),
  localities: texts().describe("Localities (L) of the certificate's subject."),
  provinces: texts().describe("States or provinces (ST) of the certificate's subject."),
  streetAddresses: texts().describe("Street addresses of the certificate's subject."),
  postalCodes: list(scalar(NOT_EMPTY)).optional().describe("Postal codes of the certificate's subject."),
  serialNumber: scalar(NOT_EMPTY).optional().describe("serialNumber of the subject (not of the certificate)."),
});

const algorithm = z.enum(["RSA", "ECDSA", "Ed25519"]);
const keySize = wholeNumber()
  .optional()
  .describe(
    "Key size in bits: 2048 to 8192 for RSA, and 256, 384 or 521 for ECDSA. Omit it for Ed25519. Default: 2048 for RSA, 256 for ECDSA.",
  );

const privateKey = section({
  algorithm: algorithm.prefault("RSA").describe("Key algorithm. Changing it reissues the certificate."),
  size: keySize,
  encoding: z
    .enum(["PKCS1", "PKCS8"])
    .optional()
    .describe(
      "Private key encoding, `PKCS1` or `PKCS8`. Ed25519 always uses `PKCS8`. Default: `PKCS8` in `tls.clients`, otherwise `PKCS1`.",
    ),
  rotationPolicy: z.enum(["Always", "Never"]).optional().meta({
    description:
      "With `Always`, every new certificate gets a new key. With `Never`, the key is reused, so an update refuses to change its algorithm, its size, its issuer or its CA. It cannot be set with `tls.ca`, which keeps a key until the CA certificate, `tls.rotate`, the algorithm or the size changes.",
    default: "Always",
  }),
});

const clientGeneration = wholeNumber({
  test: (v) => v >= 1,
  rule: "must be 1 or more",
  fix: "Count up from 1: each new number revokes the certificates so far",
}).optional();

export const certificate = section({
  alias: z
    .enum(["server", "peer", "client", "metrics-exporter"])
    .describe(
      "Purpose of the certificate: `server` (port 2379), `peer` (port 2380), `client` (for the administrator, CN root) or `metrics-exporter` (exists only if you list it).",
    ),
  issuerRef: issuerRef
    .optional()
    .describe("The cert-manager issuer for this certificate. Requires `tls.issuerRef`, which is also the default."),
  sameAs: z
    .enum(["server"])
    .optional()
    .describe(
      "Set it to `server` to let the administrator use the server's certificate instead of a separate one. Valid only for the `client` alias.",
    ),
  generation: clientGeneration.describe(
    "Changing it gives the `client` or `metrics-exporter` certificate a new key, and revokes the previous ones, with one rolling restart. If you supply the certificates, supply one with a new key in the same update. Default: 1.",
  ),
  secretName: text(OBJECT_NAME)
    .optional()
    .describe(
      "Secret for the certificate. Each certificate needs its own. Default: `<name>-<alias>-cert`, or `<name>-<alias>-own-cert` with `tls.ca`.",
    ),
  commonName: text(COMMON_NAME)
    .optional()
    .describe(
      "Common name (CN) of the subject, at most 64 bytes. etcd uses a client certificate's CN as the user name. Default: the client Service's name for `server`, the headless Service's name for `peer`, `root` for `client`, and the alias for `metrics-exporter`.",
    ),
  subject: subject.optional().describe("Fields of the subject other than the common name."),
  duration: duration("1h")
    .optional()
    .describe(
      "Lifetime as a Go duration, at least 1h. Default: cert-manager's 2160h (90 days). With `tls.ca`, it is 8760h (a year), because only `pulumi up` renews those certificates.",
    ),
  renewBefore: duration("5m")
    .optional()
    .describe(
      "How long before expiry the certificate is renewed, as a Go duration: at least 5m, and less than the lifetime. Default: a third of the lifetime.",
    ),
  dnsNames: list(
    text({
      test: (v) => isCertificateDnsName(v.toLowerCase()),
      rule: "must be a DNS name; only its first label may be `*`",
      fix: "Write a name such as `etcd.example.org` or `*.example.org`; put IP addresses in ipAddresses",
    }),
  )
    .optional()
    .describe("Additional DNS names. The names that the cluster needs are always included."),
  ipAddresses: list(
    text({
      test: (v) => canonicalIp(v) !== undefined,
      rule: "must be an IP address",
      fix: "Write an address such as `10.32.0.1` or `fd00::1`; put names in dnsNames",
    }),
  )
    .optional()
    .describe(
      "Additional IP addresses. The server and peer certificates already have the loopback addresses, except with `tls.qualifiedNamesOnly`.",
    ),
  uris: list(
    text({ test: isUri, rule: "must be an absolute URI", fix: "Write a URI such as `spiffe://example.org/etcd`" }),
  )
    .optional()
    .describe("URIs to add to the subject alternative names."),
  emailAddresses: list(
    text({ test: isEmail, rule: "must be an email address", fix: "Write an address such as `etcd@example.org`" }),
  )
    .optional()
    .describe("Email addresses to add to the subject alternative names. Not allowed with `tls.ca`."),
  privateKey: privateKey.optional().describe("The certificate's key."),
  usages: list(z.enum(USAGES))
    .optional()
    .describe("Additional key usages, as cert-manager spells them. The usages that etcd needs are always included."),
});

const leafKeys = certificate.out.shape;

/** An entry of `tls.clients`. */
export const application = section({
  name: text(
    dnsLabel("Write a name such as `orders`. If the etcd user has a different name, set it in commonName"),
  ).describe("Name of the application. The `clientSecretNames` output lists its Secret under this name."),
  generation: clientGeneration.describe(
    "Changing it gives the application a new key, and revokes its previous certificates, with one rolling restart. Default: 1.",
  ),
  secretName: text(OBJECT_NAME)
    .optional()
    .describe(
      "Secret for the certificate. Default: `<name>-client-<application>-cert`, or `<name>-client-<application>-own-cert` with `tls.ca`.",
    ),
  commonName: text({ ...COMMON_NAME, test: (v) => v === "" || COMMON_NAME.test(v) })
    .optional()
    .describe(
      'Common name (CN) of the subject, which etcd uses as the user name (see `auth.users`). `""` omits it, which HTTP gateway clients need when authentication is on. Default: the application\'s `name`, to which `tls.qualifiedNamesOnly` adds a suffix.',
    ),
  subject: leafKeys.subject,
  duration: leafKeys.duration,
  renewBefore: leafKeys.renewBefore,
  privateKey: leafKeys.privateKey,
  ...restartKeys,
  ...metadataKeys("the Secret"),
});

/** The key of a CA. */
export const caKey = section({
  algorithm: algorithm.prefault("ECDSA").describe("Key algorithm."),
  size: keySize,
}).prefault({});

export const generation = wholeNumber({
  test: (v) => v >= 1,
  rule: "must be 1 or more",
  fix: "Count up from 1: each new number creates a new CA",
})
  .prefault(1)
  .describe(
    "Changing it rotates the CA and its key: members first trust both CAs, then every certificate is reissued, then the old CA is removed.",
  );

export type CertificateInput = z.output<typeof certificate>;
export type IssuerRefInput = z.output<typeof issuerRef>;
