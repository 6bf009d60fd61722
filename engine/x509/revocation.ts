import { createHash, generateKeyPairSync, type X509Certificate } from "node:crypto";
import { asn1 } from "./asn1";
import { ECDSA_WITH_SHA256, nameOf, signCertificate } from "./sign";

const ISSUER = "pulumi-etcd";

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
  const signature = new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 });
  const time = new x509.Time(new Date(0));
  const entries = serials.map(
    (serial) => new x509.RevokedCertificate({ userCertificate: derInteger(serial), revocationDate: time }),
  );
  const tbsCertList = new x509.TBSCertList({
    version: x509.Version.v2,
    signature,
    issuer: nameOf(ISSUER),
    thisUpdate: time,
    ...(entries.length > 0 && { revokedCertificates: entries }),
  });
  const list = new x509.CertificateList({ tbsCertList, signatureAlgorithm: signature, signature: new ArrayBuffer(8) });
  return Buffer.from(AsnConvert.serialize(list)).toString("base64");
}

/** A certificate that has this serial number, and that no CA has signed. PEM. */
export function certificateWithSerial(serial: string): string {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const [notBefore, notAfter] = [new Date(0), new Date(0)];
  const content = { issuer: ISSUER, subject: ISSUER, notBefore, notAfter, publicKey, extensions: [] };
  return signCertificate({ ...content, serialNumber: derInteger(serial) }, privateKey);
}

/** Go rejects a number with needless zeros, and reads one whose first bit is set as negative. */
function derInteger(hex: string): ArrayBuffer {
  const even = hex.length % 2 === 0 ? hex : `0${hex}`;
  return Uint8Array.from(Buffer.from(/^[89a-f]/.test(even) ? `00${even}` : even, "hex")).buffer;
}
