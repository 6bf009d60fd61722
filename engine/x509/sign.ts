import { type KeyObject, randomBytes, sign, X509Certificate } from "node:crypto";
import type { Extension, Name } from "@peculiar/asn1-x509";
import { asn1 } from "./asn1";

const COMMON_NAME = "2.5.4.3";
export const ECDSA_WITH_SHA256 = "1.2.840.10045.4.3.2";

/** The content of a certificate. Issuer and subject are common names. */
export interface Unsigned {
  issuer: string;
  subject: string;
  notBefore: Date;
  notAfter: Date;
  publicKey: KeyObject;
  extensions: Extension[];
  /** The content of a DER integer. Default: a random one. */
  serialNumber?: ArrayBuffer;
}

/**
 * Signs with an ECDSA key and returns PEM. The generator in @peculiar/x509 could do this too, but it fails in projects
 * where its packages resolve to different copies of @peculiar/asn1-schema.
 */
export function signCertificate(content: Unsigned, key: KeyObject): string {
  const { AsnConvert, ...x509 } = asn1();
  const { issuer, subject, notBefore, notAfter, publicKey, extensions } = content;
  const signatureAlgorithm = new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 });
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    // The first byte keeps the number positive, and its encoding minimal.
    serialNumber: content.serialNumber ?? Uint8Array.of(1, ...randomBytes(16)).buffer,
    signature: signatureAlgorithm,
    issuer: nameOf(issuer),
    subject: nameOf(subject),
    validity: new x509.Validity({ notBefore: inSeconds(notBefore), notAfter: inSeconds(notAfter) }),
    subjectPublicKeyInfo: AsnConvert.parse(
      publicKey.export({ type: "spki", format: "der" }),
      x509.SubjectPublicKeyInfo,
    ),
    ...(extensions.length > 0 && { extensions: new x509.Extensions(extensions) }),
  });
  const signatureValue = Uint8Array.from(sign("sha256", Buffer.from(AsnConvert.serialize(tbsCertificate)), key)).buffer;
  const der = AsnConvert.serialize(new x509.Certificate({ tbsCertificate, signatureAlgorithm, signatureValue }));
  return new X509Certificate(Buffer.from(der)).toString();
}

export function extension(extnID: string, value: object, critical = false): Extension {
  const { AsnConvert, Extension, OctetString } = asn1();
  return new Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });
}

export function nameOf(utf8String: string): Name {
  const { AttributeTypeAndValue, AttributeValue, Name, RelativeDistinguishedName } = asn1();
  const commonName = new AttributeTypeAndValue({ type: COMMON_NAME, value: new AttributeValue({ utf8String }) });
  return new Name([new RelativeDistinguishedName([commonName])]);
}

/** RFC 5280, 4.1.2.5, does not allow fractional seconds. */
function inSeconds(time: Date): Date {
  return new Date(Math.floor(time.getTime() / 1000) * 1000);
}
