import * as z from "zod";
import { section, text } from "../fields";
import { COMMON_NAME, caKey, dnsLabel, duration, generation, issuerRef, subject } from "./certificate";
import { commonMetadata } from "./metadata";

const settings = {
  commonName: text(COMMON_NAME)
    .optional()
    .describe(
      "Common name (CN) of the CA's subject, at most 64 bytes. Default: the issuer's name followed by `CA`. From generation 2 on, the generation is appended.",
    ),
  subject: subject.optional().describe("Fields of the CA's subject other than the common name."),
  privateKey: caKey.describe("The CA's key, which cert-manager keeps in a Secret and never rotates."),
  duration: duration("1h")
    .prefault("87600h")
    .describe("Lifetime of the CA as a Go duration. cert-manager renews it with the same key."),
  generation: generation.describe(
    `${generation.description} If a parent issuer signs the CA, old certificates still work, because its root stays trusted. To revoke them, also remove the parent (\`issuerRef\`).`,
  ),
  issuerRef: issuerRef
    .optional()
    .describe(
      "An existing issuer that signs the CA. Members then trust that issuer's root. Default: the CA is self-signed.",
    ),
};

/** `tls.issuer`. */
export const ownIssuer = section(settings);

const LABEL = dnsLabel("Write a name such as `orders`");

/** The arguments of `EtcdIssuer`. */
export const issuerConfig = z.strictObject({
  name: text(LABEL)
    .optional()
    .describe(
      "The issuer, its CA and the CA's Secret are called `<name>-ca-<generation>`. Default: the component's name.",
    ),
  namespace: text(LABEL)
    .optional()
    .describe(
      "An existing namespace. An Issuer must be in its clusters' namespace, and a ClusterIssuer in cert-manager's cluster resource namespace, by default `cert-manager`.",
    ),
  kind: z
    .enum(["Issuer", "ClusterIssuer"])
    .prefault("Issuer")
    .describe("With a ClusterIssuer, anyone who can create a Certificate in any namespace can get one from this CA."),
  commonMetadata: commonMetadata
    .optional()
    .describe(
      "Labels and annotations for the issuers, the CA's Certificate and its Secret. Changing them keeps the CA.",
    ),
  ...settings,
});

export type IssuerInput = z.output<typeof ownIssuer>;
