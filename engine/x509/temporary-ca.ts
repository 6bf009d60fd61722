import { createHash, generateKeyPairSync, type KeyObject } from "node:crypto";
import type { Extension } from "@peculiar/asn1-x509";
import type { CertificateSpec, KeySpec } from "../../config";
import { asn1 } from "./asn1";
import { extension, signCertificate } from "./sign";

/** Tolerated clock skew between this machine and the nodes. */
const CLOCK_TOLERANCE_MS = 60 * 60 * 1000;
/** Long enough to fix whatever interrupts the update. After that, the next update issues new certificates. */
const LIFETIME_MS = 30 * 24 * 60 * 60 * 1000;

/** The parameters of a certificate request. */
export type LeafRequest = Pick<CertificateSpec, "commonName" | "dnsNames" | "ipAddresses" | "privateKey">;

interface KeyPair {
  publicKey: KeyObject;
  privateKey: KeyObject;
}

interface Signer {
  name: string;
  now: number;
  keys: KeyPair;
}

/** A CA whose private key exists only in the memory of this process. */
export class TemporaryCa {
  private constructor(
    private readonly signer: Signer,
    /** PEM. */
    readonly certificate: string,
  ) {}

  /** @param now Milliseconds since 1970; the certificates are valid for 30 days from then on. */
  static async create(name: string, now: number): Promise<TemporaryCa> {
    const x509 = asn1();
    const keys = newKeys({ algorithm: "ECDSA", size: 256 });
    const signer = { name, now, keys };
    const certificate = certify(signer, name, keys.publicKey, [
      extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }), true),
      extension(x509.id_ce_keyUsage, new x509.KeyUsage(x509.KeyUsageFlags.keyCertSign), true),
      extension(x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(keyIdentifier(keys.publicKey))),
    ]);
    return new TemporaryCa(signer, certificate);
  }

  /** Issues a certificate for servers and clients, PEM. */
  async issue(request: LeafRequest): Promise<{ certificate: string; key: string }> {
    const x509 = asn1();
    const { publicKey, privateKey } = newKeys(request.privateKey);
    const names = [
      ...request.dnsNames.map((dNSName) => new x509.GeneralName({ dNSName })),
      ...request.ipAddresses.map((iPAddress) => new x509.GeneralName({ iPAddress })),
    ];
    const authority = { keyIdentifier: new x509.KeyIdentifier(keyIdentifier(this.signer.keys.publicKey)) };
    const usage = x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyEncipherment;
    const certificate = certify(this.signer, request.commonName, publicKey, [
      extension(x509.id_ce_authorityKeyIdentifier, new x509.AuthorityKeyIdentifier(authority)),
      extension(x509.id_ce_keyUsage, new x509.KeyUsage(usage), true),
      extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth, x509.id_kp_clientAuth])),
      ...(names.length > 0 ? [extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(names))] : []),
    ]);
    return { certificate, key: privateKey.export({ type: "pkcs8", format: "pem" }).toString() };
  }
}

function certify({ name, now, keys }: Signer, subject: string, publicKey: KeyObject, extensions: Extension[]): string {
  const validity = { notBefore: new Date(now - CLOCK_TOLERANCE_MS), notAfter: new Date(now + LIFETIME_MS) };
  return signCertificate({ issuer: name, subject, publicKey, extensions, ...validity }, keys.privateKey);
}

function newKeys({ algorithm, size }: KeySpec): KeyPair {
  switch (algorithm) {
    case "RSA":
      return generateKeyPairSync("rsa", { modulusLength: size ?? 2048 });
    case "ECDSA":
      return generateKeyPairSync("ec", { namedCurve: `P-${size ?? 256}` });
    case "Ed25519":
      return generateKeyPairSync("ed25519");
  }
}

/** Tells CAs of the same name apart. Any method to derive it is valid (RFC 5280, 4.2.1.2). */
function keyIdentifier(publicKey: KeyObject): Uint8Array {
  return createHash("sha256")
    .update(publicKey.export({ type: "spki", format: "der" }))
    .digest()
    .subarray(0, 20);
}
