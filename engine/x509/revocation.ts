import { createHash, generateKeyPairSync, X509Certificate } from "node:crypto";
import type { AlgorithmIdentifier, Name } from "@peculiar/asn1-x509";
import { asn1 } from "./asn1";

const COMMON_NAME = "2.5.4.3";
const ECDSA_WITH_SHA256 = "1.2.840.10045.4.3.2";

/** The serial number as etcd compares it: in hexadecimal, without a sign or leading zeros. */
export function serialOf({ serialNumber }: X509Certificate): string {
  return BigInt(`0x${serialNumber.replace("-", "")}`).toString(16);
}

/** Identifies the key of a certificate. */
export function keyIdOf({ publicKey }: X509Certificate): string {
  const key = publicKey.export({ type: "spki", format: "der" });
  return createHash("sha256").update(key).digest("hex").slice(0, 32);
}

/**
 * A certificate revocation list in DER, encoded as base64. etcd reads only the serial numbers. So the list needs no key of
 * a CA, and has an empty signature and constant dates, which makes it the same wherever it is built.
 */
export function revocationList(serials: string[]): string {
  const { AsnConvert, ...x509 } = asn1();
  const { signature, issuer } = nobody();
  const time = new x509.Time(new Date(0));
  const entries = serials.map(
    (serial) => new x509.RevokedCertificate({ userCertificate: derInteger(serial), revocationDate: time }),
  );
  const tbsCertList = new x509.TBSCertList({
    version: x509.Version.v2,
    signature,
    issuer,
    thisUpdate: time,
    ...(entries.length > 0 && { revokedCertificates: entries }),
  });
  const list = new x509.CertificateList({ tbsCertList, signatureAlgorithm: signature, signature: new ArrayBuffer(8) });
  return Buffer.from(AsnConvert.serialize(list)).toString("base64");
}

/** A certificate that has this serial number, and no signature. PEM. The generator in @peculiar/x509 replaces the number 0. */
export function certificateWithSerial(serial: string): string {
  const { AsnConvert, ...x509 } = asn1();
  const { signature, issuer } = nobody();
  const key = generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey.export({ type: "spki", format: "der" });
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: derInteger(serial),
    signature,
    issuer,
    subject: issuer,
    validity: new x509.Validity({ notBefore: new Date(0), notAfter: new Date(0) }),
    subjectPublicKeyInfo: AsnConvert.parse(key, x509.SubjectPublicKeyInfo),
  });
  const unsigned = { tbsCertificate, signatureAlgorithm: signature, signatureValue: new ArrayBuffer(8) };
  return new X509Certificate(Buffer.from(AsnConvert.serialize(new x509.Certificate(unsigned)))).toString();
}

/** The issuer of what has no signature. */
function nobody(): { signature: AlgorithmIdentifier; issuer: Name } {
  const x509 = asn1();
  const value = new x509.AttributeValue({ utf8String: "pulumi-etcd" });
  const name = new x509.RelativeDistinguishedName([new x509.AttributeTypeAndValue({ type: COMMON_NAME, value })]);
  return { signature: new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 }), issuer: new x509.Name([name]) };
}

/** Go rejects a number with needless zeros, and reads one whose first bit is set as negative. */
function derInteger(hex: string): ArrayBuffer {
  const even = hex.length % 2 === 0 ? hex : `0${hex}`;
  return Uint8Array.from(Buffer.from(/^[89a-f]/.test(even) ? `00${even}` : even, "hex")).buffer;
}
