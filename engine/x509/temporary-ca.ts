import { generateKeyPairSync, type KeyObject, type webcrypto } from "node:crypto";
import type * as X509 from "@peculiar/x509";
import type { CertificateSpec, KeySpec } from "../../config";

/** Tolerated clock skew between this machine and the nodes. */
const CLOCK_TOLERANCE_MS = 60 * 60 * 1000;
/** Long enough to fix whatever interrupts the update. After that, the next update issues new certificates. */
const LIFETIME_MS = 30 * 24 * 60 * 60 * 1000;

/** The parameters of a certificate request. */
export type LeafRequest = Pick<CertificateSpec, "commonName" | "dnsNames" | "ipAddresses" | "privateKey">;

interface Signer {
  name: string;
  now: number;
  keys: webcrypto.CryptoKeyPair;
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
    const x509 = library();
    const keys = await crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign", "verify"]);
    const signer = { name, now, keys };
    const certificate = await certify(signer, name, keys.publicKey, [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ]);
    return new TemporaryCa(signer, certificate);
  }

  /** Issues a certificate for servers and clients, PEM. */
  async issue(request: LeafRequest): Promise<{ certificate: string; key: string }> {
    const x509 = library();
    const { publicKey, privateKey } = newKeys(request.privateKey);
    const names = [
      ...request.dnsNames.map((value) => ({ type: "dns" as const, value })),
      ...request.ipAddresses.map((value) => ({ type: "ip" as const, value })),
    ];
    const spki = publicKey.export({ type: "spki", format: "der" });
    const certificate = await certify(this.signer, request.commonName, spki, [
      await x509.AuthorityKeyIdentifierExtension.create(this.signer.keys.publicKey),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyEncipherment, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
      ...(names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names)] : []),
    ]);
    return { certificate, key: privateKey.export({ type: "pkcs8", format: "pem" }).toString() };
  }
}

/** Loaded lazily: few updates need it, and it requires a polyfill that extends the global `Reflect`. */
function library(): typeof X509 {
  require("reflect-metadata");
  return require("@peculiar/x509");
}

async function certify(
  { name, now, keys }: Signer,
  subject: string,
  publicKey: X509.PublicKeyType,
  extensions: X509.Extension[],
): Promise<string> {
  const { Name, X509CertificateGenerator } = library();
  const certificate = await X509CertificateGenerator.create({
    // A plain string would be parsed, so that `#` or `,` would change the name.
    issuer: new Name([{ CN: [{ utf8String: name }] }]),
    subject: new Name([{ CN: [{ utf8String: subject }] }]),
    notBefore: new Date(now - CLOCK_TOLERANCE_MS),
    notAfter: new Date(now + LIFETIME_MS),
    publicKey,
    extensions,
    signingKey: keys.privateKey,
  });
  return `${certificate.toString("pem")}\n`;
}

function newKeys({ algorithm, size }: KeySpec): { publicKey: KeyObject; privateKey: KeyObject } {
  switch (algorithm) {
    case "RSA":
      return generateKeyPairSync("rsa", { modulusLength: size ?? 2048 });
    case "ECDSA":
      return generateKeyPairSync("ec", { namedCurve: `P-${size ?? 256}` });
    case "Ed25519":
      return generateKeyPairSync("ed25519");
  }
}
