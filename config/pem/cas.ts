import type { X509Certificate } from "node:crypto";
import { certificatesIn, contentOf, subjectOf } from "./content";
import { PemError, type Unusable } from "./faults";
import type { SavedFile } from "./text";

const ORDINARY = /-----BEGIN CERTIFICATE-----([\sA-Za-z0-9+/=]+)-----END CERTIFICATE-----/g;
const PRIVATE: Unusable[] = ["damagedKey", "encryptedKey", "sshKey", "dsaKey", "pkcs12"];

/** Parses a file and re-encodes its certificates as PEM, in order and without keys. Throws `PemError`. */
export function readCas(file: SavedFile): string {
  const certificates = certificatesIn(file, "ca");
  const hidden = hiddenAmongOrdinary(file, certificates);
  if (!hidden) return certificates.join("");
  throw new PemError(
    `mixes ordinary PEM with a certificate in another form or encoding (${subjectOf(hidden)})`,
    "Convert that certificate with `openssl x509` if members should trust it, or remove it",
  );
}

/**
 * Running members may have received only the standard PEM blocks of a mixed file. Reading the rest would restart them
 * with a CA that they have never trusted, and skipping it would drop a CA that the user has just added.
 */
function hiddenAmongOrdinary(file: SavedFile, all: X509Certificate[]): X509Certificate | undefined {
  const blocks = [...Buffer.from(file).toString().matchAll(ORDINARY)];
  const bodies = blocks.map(([, body]) => Buffer.from(body!.replace(/\s/g, ""), "base64"));
  return bodies.length === 0 ? undefined : all.find(({ raw }) => !bodies.some((body) => body.equals(raw)));
}

/** Whether a file has a certificate, even one that cannot be read. */
export function containsCertificate(file: SavedFile): boolean {
  const { certificates, unusable } = contentOf(file);
  return certificates.length > 0 || unusable.includes("damagedCertificate");
}

/** Whether a value contains a private key, at any depth and in any encoding. */
export function containsPrivateKey(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.entries(value).flat().some(containsPrivateKey);
  if (typeof value !== "string") return false;
  const { keys, unusable } = contentOf(value);
  return value.includes("PRIVATE KEY-----") || keys.length > 0 || unusable.some((kind) => PRIVATE.includes(kind));
}
