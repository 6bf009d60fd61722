import type { X509Certificate } from "node:crypto";
import type { Extension, GeneralName, GeneralSubtrees } from "@peculiar/asn1-x509";
import { asn1 } from "./asn1";

/** Names of the four kinds for which Go checks name constraints. */
export interface NameLists {
  dns: string[];
  /** IP addresses. In a constraint, they include the prefix length, as in `10.0.0.0/8`. */
  ips: string[];
  uris: string[];
  emails: string[];
}

/**
 * The fields of a certificate (RFC 5280, 4.1 and 4.2) that decide whether a chain is valid. Node's `X509Certificate`
 * lacks most of them.
 */
export interface CertificateProfile {
  /** DER in hexadecimal. Go compares names byte by byte, so the same text in another encoding is a different name. */
  subject: string;
  issuer: string;
  notBefore: number;
  notAfter: number;
  /** Version of X.509. Only version 3 has extensions. */
  version: number;
  /** Object identifier of the signature's algorithm. */
  signedWith: string;
  /** The signature algorithm's parameters, as DER in hexadecimal. */
  signatureParameters: string;
  /** Absent if the certificate lacks this extension. */
  basicConstraints?: { ca: boolean; pathLength?: number };
  /** The names from RFC 5280, 4.2.1.3. Absent if the certificate lacks this extension. */
  keyUsage?: string[];
  /** Object identifiers. Absent if the certificate lacks this extension. */
  extendedKeyUsage?: string[];
  /** The subject alternative names. Absent if the certificate lacks this extension. */
  names?: NameLists;
  /** The subject key identifier, DER in hexadecimal. */
  keyId?: string;
  nameConstraints?: { permitted: NameLists; excluded: NameLists };
  /** Object identifiers of critical extensions that Go does not know. */
  unknownCritical: string[];
}

const ID = {
  keyUsage: "2.5.29.15",
  names: "2.5.29.17",
  basicConstraints: "2.5.29.19",
  nameConstraints: "2.5.29.30",
  extendedKeyUsage: "2.5.29.37",
};

const KEY_ID = "2.5.29.14";

/** Critical extensions that Go's crypto/x509 knows: those above, CRL distribution points and policies. */
const HANDLED = [...Object.values(ID), ...[31, 32, 33, 35, 36, 54].map((last) => `2.5.29.${last}`)];

export function profileOf(certificate: X509Certificate): CertificateProfile {
  const { AsnConvert, Certificate } = asn1();
  const { tbsCertificate, signatureAlgorithm } = AsnConvert.parse(certificate.raw, Certificate);
  const { subject, issuer, validity, version, extensions = [] } = tbsCertificate;
  return {
    subject: derOf(subject),
    issuer: derOf(issuer),
    notBefore: validity.notBefore.getTime().getTime(),
    notAfter: validity.notAfter.getTime().getTime(),
    version: version + 1,
    signedWith: signatureAlgorithm.algorithm,
    signatureParameters: Buffer.from(signatureAlgorithm.parameters ?? new ArrayBuffer(0)).toString("hex"),
    ...extensionsOf([...extensions]),
  };
}

function extensionsOf(extensions: Extension[]) {
  const { AsnConvert, BasicConstraints, ExtendedKeyUsage, KeyUsage, NameConstraints, SubjectAlternativeName } = asn1();
  const find = <T>(id: string, type: new () => T): T | undefined => {
    const found = extensions.find(({ extnID }) => extnID === id);
    return found && AsnConvert.parse(found.extnValue.buffer, type);
  };
  const basic = find(ID.basicConstraints, BasicConstraints);
  const usage = find(ID.keyUsage, KeyUsage);
  const purposes = find(ID.extendedKeyUsage, ExtendedKeyUsage);
  const names = find(ID.names, SubjectAlternativeName);
  const constraints = find(ID.nameConstraints, NameConstraints);
  const bases = [...basesOf(constraints?.permittedSubtrees), ...basesOf(constraints?.excludedSubtrees)];
  // For example, the directory name constraints of Active Directory CAs.
  const hasOtherKinds = Object.values(listsOf(bases)).flat().length < bases.length;
  const handled = HANDLED.filter((id) => id !== ID.nameConstraints || !hasOtherKinds);
  const keyId = extensions.find(({ extnID }) => extnID === KEY_ID);
  return {
    ...(keyId && { keyId: Buffer.from(keyId.extnValue.buffer).toString("hex") }),
    ...(basic && {
      basicConstraints: {
        ca: basic.cA,
        ...(basic.pathLenConstraint !== undefined && { pathLength: Number(basic.pathLenConstraint) }),
      },
    }),
    ...(usage && { keyUsage: usage.toJSON() }),
    ...(purposes && { extendedKeyUsage: [...purposes] }),
    ...(names && { names: listsOf([...names]) }),
    ...(constraints && {
      nameConstraints: {
        permitted: listsOf(basesOf(constraints.permittedSubtrees)),
        excluded: listsOf(basesOf(constraints.excludedSubtrees)),
      },
    }),
    unknownCritical: extensions
      .filter(({ critical, extnID }) => critical && !handled.includes(extnID))
      .map(({ extnID }) => extnID),
  };
}

function basesOf(subtrees: GeneralSubtrees | undefined): GeneralName[] {
  return [...(subtrees ?? [])].map(({ base }) => base);
}

function listsOf(names: GeneralName[]): NameLists {
  const all = (pick: (name: GeneralName) => string | undefined) => names.flatMap((name) => pick(name) ?? []);
  return {
    dns: all(({ dNSName }) => dNSName),
    ips: all(({ iPAddress }) => iPAddress),
    uris: all(({ uniformResourceIdentifier }) => uniformResourceIdentifier),
    emails: all(({ rfc822Name }) => rfc822Name),
  };
}

function derOf(name: object): string {
  return Buffer.from(asn1().AsnConvert.serialize(name)).toString("hex");
}
