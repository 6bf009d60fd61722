import { dirname } from "node:path";
import type * as Schema from "@peculiar/asn1-schema";
import type * as X509 from "@peculiar/asn1-x509";

export type Asn1 = typeof X509 & Pick<typeof Schema, "AsnConvert">;

let loaded: Asn1 | undefined;

/**
 * The X.509 structures and their DER converter. Loaded lazily, because Pulumi waits for the first check, which reads no
 * certificate.
 */
export function asn1(): Asn1 {
  if (loaded) return loaded;
  // A project may have several copies of the converter. Only the copy that asn1-x509 uses knows its schemas.
  const paths = [dirname(require.resolve("@peculiar/asn1-x509"))];
  const { AsnConvert } = require(require.resolve("@peculiar/asn1-schema", { paths })) as typeof Schema;
  loaded = { ...(require("@peculiar/asn1-x509") as typeof X509), AsnConvert };
  return loaded;
}
