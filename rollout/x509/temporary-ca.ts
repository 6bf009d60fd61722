import { createHash, generateKeyPairSync, type KeyObject, type KeyPairKeyObjectResult, webcrypto } from "node:crypto";
import type * as X509 from "@peculiar/x509";
import type { CertificateSpec, KeySpec } from "../../config";

/** Tolerated difference between the clocks of this machine and the nodes. */
const CLOCK_TOLERANCE_MS = 60 * 60 * 1000;
/** Long enough to fix whatever interrupts the update. After that, the next update issues new certificates. */
const LIFETIME_MS = 30 * 24 * 60 * 60 * 1000;

/** What a certificate is requested with. */
export type LeafRequest = Pick<CertificateSpec, "commonName" | "dnsNames" | "ipAddresses" | "privateKey">;

interface Signer {
  name: string;
  now: number;
  keys: KeyPairKeyObjectResult;
}

/** A CA whose private key is only in the memory of this process. */
export class TemporaryCa {
  private constructor(
    private readonly signer: Signer,
    /** PEM. */
    readonly certificate: string,
  ) {}

  /** @param now Milliseconds since 1970; the certificates are valid for 30 days from then on. */
  static async create(name: string, now: number): Promise<TemporaryCa> {
    const x509 = library();
    const keys = newKeys({ algorithm: "ECDSA", size: 256 });
    const signer = { name, now, keys };
    const certificate = await certify(signer, name, keys.publicKey, [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      new x509.SubjectKeyIdentifierExtension(keyIdentifier(keys.publicKey)),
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
    const certificate = await certify(this.signer, request.commonName, publicKey, [
      new x509.AuthorityKeyIdentifierExtension(keyIdentifier(this.signer.keys.publicKey)),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyEncipherment, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
      ...(names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names)] : []),
    ]);
    return { certificate, key: privateKey.export({ type: "pkcs8", format: "pem" }).toString() };
  }
}

/** Loaded on first use, because few updates issue certificates. It does not start without the polyfill. */
function library(): typeof X509 {
  require("reflect-metadata");
  return require("@peculiar/x509") as typeof X509;
}

async function certify(signer: Signer, subject: string, key: KeyObject, extensions: X509.Extension[]): Promise<string> {
  const { Name, X509CertificateGenerator } = library();
  // In a plain string, the library would interpret quotes, backslashes and a leading `#`.
  const nameOf = (utf8String: string): X509.Name => new Name([{ CN: [{ utf8String }] }]);
  const certificate = await X509CertificateGenerator.create(
    {
      issuer: nameOf(signer.name),
      subject: nameOf(subject),
      notBefore: new Date(signer.now - CLOCK_TOLERANCE_MS),
      notAfter: new Date(signer.now + LIFETIME_MS),
      publicKey: key.export({ type: "spki", format: "der" }),
      signingKey: signer.keys.privateKey.toCryptoKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign"]),
      extensions,
    },
    webcrypto,
  );
  return `${certificate.toString("pem")}\n`;
}

function newKeys({ algorithm, size }: KeySpec): KeyPairKeyObjectResult {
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
function keyIdentifier(publicKey: KeyObject): string {
  return createHash("sha256")
    .update(publicKey.export({ type: "spki", format: "der" }))
    .digest("hex")
    .slice(0, 40);
}
