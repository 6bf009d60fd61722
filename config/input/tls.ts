import * as z from "zod";
import { type Check, flag, list, scalar, section, text } from "../fields";
import { canonicalIp, isDnsSubdomain } from "../formats";
import { containsCertificate, containsPrivateKey, orFault, PemError, readCas } from "../pem";
import { caReference } from "./ca-reference";
import {
  application,
  COMMON_NAME,
  caKey,
  certificate,
  duration,
  generation,
  issuerRef,
  NOT_EMPTY,
  OBJECT_NAME,
  subject,
} from "./certificate";
import { CIPHER_SUITE, CIPHER_SUITES } from "./cipher-suites";
import { DEFAULT_CLIENT, DEFAULT_RESTART } from "./constants";
import { ownIssuer } from "./issuer";
import { metadataKeys } from "./metadata";

const ca = section({
  commonName: text(COMMON_NAME)
    .optional()
    .describe(
      "Common name (CN) of the CA's subject, at most 64 bytes. Default: `<name> CA`, or `<name> CA <generation>` from generation 2 on.",
    ),
  subject: subject.optional().describe("Fields of the CA's subject other than the common name."),
  privateKey: caKey.describe("The CA's key. It exists only in the Pulumi state, encrypted."),
  duration: duration("1h").prefault("87600h").describe("Lifetime of the CA as a Go duration in whole hours."),
  renewBefore: duration("1h")
    .optional()
    .describe(
      "How long before expiry an update rotates the CA, as a Go duration in whole hours. It is never rotated between updates. Default: a tenth of the lifetime.",
    ),
  generation,
});

const secretOf = (alias: string) =>
  text(OBJECT_NAME).describe(`Secret with the ${alias} certificate: tls.crt, tls.key and ca.crt.`);

const secrets = section({
  server: secretOf("server"),
  peer: secretOf("peer"),
  client: secretOf("client"),
  "metrics-exporter": secretOf("metrics exporter's").optional(),
});

const allowedName = text(
  {
    test: (v) => isDnsSubdomain(v.toLowerCase()) || canonicalIp(v) !== undefined,
    rule: "must be a DNS name without `*`, or an IP address",
    fix: "Write a name from the subject alternative names of the client's certificate. etcd cannot compare common names here",
  },
  {
    test: (v) => v !== "any",
    rule: "would admit only certificates with this DNS name",
    fix: 'To admit every certificate, write `allowedNames: "any"`, without a list',
  },
);

const client = section({
  auth: z
    .enum(["required", "none"])
    .prefault(DEFAULT_CLIENT.auth)
    .describe(
      "With `required`, clients need a certificate from a trusted CA. With `none`, only the server presents a certificate, and any client can connect.",
    ),
  alsoPlaintext: flag()
    .prefault(DEFAULT_CLIENT.alsoPlaintext)
    .describe(
      "Serves plaintext in addition to TLS on port 2379, so that clients can switch one at a time. Peer traffic still uses TLS. Set it when you add TLS, and remove it once all clients use TLS. To remove TLS, set it in a separate update first.",
    ),
  allowedNames: z
    .union([list(allowedName), z.literal("any")], { error: "must be a list of names, or `any`" })
    .optional()
    .describe(
      "Restricts port 2379 to the cluster's own certificates and certificates with one of these DNS names or IP addresses. `[]` allows only the cluster's own, and `any` every certificate from a trusted CA. A list disables etcd's HTTP gateway, and requires etcd 3.5.15 or later. Default: `any` if the CA belongs to the cluster or its namespace. Otherwise a new cluster gets `[]` where that can work, and any other must set the key.",
    ),
});

const peer = section({
  membersOnly: flag()
    .optional()
    .describe(
      "Whether port 2380 accepts only members, rather than any certificate from a trusted CA. Members are recognized by the first member's name, which is in all their certificates. Default: true, except with `tls.secrets`, if clients share a server certificate that is not from `tls.issuer`, or if another key conflicts with it, such as `migrate`.",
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
    rule: "must contain only readable certificates",
    fix: caFault,
  },
];

const trustedCa = section({
  pem: text(...CERTIFICATES)
    .optional()
    .describe("PEM CA certificates, without keys."),
  configMap: caReference("ConfigMap").optional().describe("ConfigMap with the certificates."),
  secret: caReference("Secret").optional().describe("Secret with the certificates. Its other keys are not read."),
});

export const tls = section({
  // Optional here, because `tls` needs exactly one of issuer, issuerRef, ca and secrets.
  issuer: ownIssuer
    .optional()
    .describe(
      "Creates a dedicated cert-manager issuer for this cluster. `issuer: {}` uses the defaults. `tls` needs exactly one of `issuer`, `issuerRef`, `ca` and `secrets`.",
    ),
  issuerRef: issuerRef
    .optional()
    .describe("An existing cert-manager issuer for the cluster's certificates. Changing it reissues all of them."),
  ca: ca
    .optional()
    .describe(
      "The cluster's own CA, for clusters without cert-manager. `ca: {}` uses the defaults. Only `pulumi up` renews its certificates.",
    ),
  secrets: secrets
    .optional()
    .describe(
      "Uses certificates from externally managed Secrets in the cluster's namespace, such as from a Vault agent or a corporate PKI. The members mount copies of these Secrets, which an update refreshes once every member trusts their CA.",
    ),
  certificates: list(certificate)
    .prefault([])
    .describe(
      "Overrides for individual certificates. Each alias may appear once. Unlisted certificates use the defaults.",
    ),
  clients: list(application)
    .optional()
    .describe(
      "A client certificate for each application, in a Secret in the cluster's namespace. Adding one does not restart members. Removing one revokes its certificates, with one rolling restart. It cannot be combined with `tls.secrets`.",
    ),
  qualifiedNamesOnly: flag()
    .optional()
    .describe(
      "Set this if your issuer restricts names. Certificates then request only fully qualified names under `<namespace>.svc.<clusterDomain>`, without localhost, short names, the wildcard or IP addresses. Default common names get that suffix too, and matching etcd users are created. Names that you add are not changed. Clients must use fully qualified names. It cannot be combined with `tls.secrets`.",
    ),
  rotate: scalar(NOT_EMPTY)
    .optional()
    .describe(
      "An arbitrary token, such as a date. Each new value reissues every certificate once. TLS must already be on. With `tls.ca`, removing the token also reissues them.",
    ),
  pauseCAChange: flag()
    .optional()
    .describe(
      "Pauses a CA rotation for clients that an update cannot restart. Members trust both CAs and keep their old server certificate, and `caBundle` has both CAs. Remove this key to finish the rotation.",
    ),
  restartPolicy: z
    .enum(["IfRequired", "Always"])
    .prefault(DEFAULT_RESTART)
    .describe(
      "Whether new certificates restart the members. With `IfRequired`, members reload them while running, and restart only for changes such as different trusted CAs or a different Secret. With `Always`, every reissue and rotation triggers a rolling restart. Changing the policy itself triggers one too.",
    ),
  client: client.prefault({}).describe("How members serve clients on port 2379 while TLS is on."),
  peer: peer.optional().describe("Access control for port 2380."),
  trustedCAs: list(trustedCa)
    .prefault([])
    .describe(
      "Additional CAs that members trust, each from one source: PEM, a ConfigMap or a Secret. They are added to the trust bundle alongside the issuers' CAs.",
    ),
  trustBundle: section(metadataKeys("the trust bundle"))
    .optional()
    .describe("The `<name>-trust-bundle` ConfigMap, from which clients read the CAs."),
  minVersion: z
    .enum(["TLS1.2", "TLS1.3"])
    .optional()
    .describe("Minimum TLS version for client and peer connections. Default: etcd's default, TLS1.2."),
  cipherSuites: list(text(...CIPHER_SUITE).meta({ enum: [...CIPHER_SUITES] }))
    .prefault([])
    .describe(
      "TLS 1.2 cipher suites, by their Go names. Default: Go's selection. TLS 1.3 suites are not configurable.",
    ),
});

export type TlsInput = z.output<typeof tls>;
export type CaInput = z.output<typeof ca>;
