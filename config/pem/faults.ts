import { LIMITS, sizeText } from "../limits";
import { type SavedFile, textOf } from "./text";

/** An unusable certificate or key file. Neither the rule nor the fix quotes its content. */
export class PemError extends Error {
  override readonly name = "PemError";

  /**
   * @param rule continues a sentence whose subject is the file
   * @param file which of the files of a certificate it is
   */
  constructor(
    readonly rule: string,
    readonly fix: string,
    readonly file: "certificate" | "key" | "ca" = "ca",
  ) {
    super(`${rule}. ${fix}`);
  }
}

/** Returns a `PemError` instead of throwing it: only the caller knows where the file came from. */
export function orFault<T>(read: () => T): T | PemError {
  try {
    return read();
  } catch (error) {
    if (error instanceof PemError) return error;
    throw error;
  }
}

const DAMAGED = "is truncated or damaged";
const COPY_AGAIN = "Copy it again from the original, from its BEGIN line to its END line";

/** Content that users supply by mistake instead of a readable certificate or key, with the fix for each. */
export const UNUSABLE = {
  damagedCertificate: [`a certificate that ${DAMAGED}`, COPY_AGAIN],
  damagedKey: [`a private key that ${DAMAGED}`, COPY_AGAIN],
  encryptedKey: [
    "a private key that is encrypted with a passphrase, which etcd cannot ask for",
    "Decrypt it: `openssl pkey -in FILE -out plain.key`",
  ],
  sshKey: [
    "a private key in an SSH format",
    "Use the certificate's key in PEM; `ssh-keygen -p -N '' -m PKCS8 -f COPY` converts an OpenSSH key",
  ],
  dsaKey: ["a DSA key, which etcd cannot use", "Issue the certificate with an RSA, ECDSA or Ed25519 key"],
  publicKey: ["a public key", "Use the certificate that the CA has issued, and the private key of its request"],
  request: ["a certificate signing request (CSR)", "Use the certificate that the CA has issued for it, and its key"],
  revocations: ["a certificate revocation list (CRL)", "Use the certificate itself"],
  pkcs7: [
    "a PKCS#7 bundle (.p7b)",
    "Extract its certificates: `openssl pkcs7 -print_certs -in FILE`, with `-inform DER` if the file is binary",
  ],
  pkcs12: [
    "a PKCS#12 archive (.p12, .pfx)",
    "Extract the certificates with `openssl pkcs12 -in FILE -nokeys`, and the key with `-nocerts -nodes`",
  ],
  keyStore: [
    "a Java keystore",
    "Convert it with `keytool -importkeystore -deststoretype PKCS12`, and then with `openssl pkcs12 -nodes`",
  ],
  readAsText: ["binary data (DER or PKCS#12) that was damaged by reading it as text", "Pass the file in PEM or base64"],
  tooLarge: [
    `more than the limit of ${sizeText(LIMITS.certificateSize)}`,
    "Supply only the certificates that are needed",
  ],
  path: ["the name of a file", "Supply the content of that file, in PEM"],
} as const satisfies Record<string, readonly [found: string, fix: string]>;

export type Unusable = keyof typeof UNUSABLE;

/** What pasting does to a block. */
const MANGLED: [RegExp, string][] = [
  [/-----\\+[nr]/, "has escapes such as \\n instead of line breaks, as in JSON"],
  [/(?!-)\p{Dash}-{0,4} ?(BEGIN|END)/u, "has typographic dashes, as from a word processor"],
  [/BEGIN[A-Z0-9 ]{1,40}----- *[A-Za-z0-9+/]/, "has lost its line breaks, as in YAML without `|`"],
  [/^> *-----BEGIN/m, "has `>` before its lines, as in a quoted mail"],
];

export function holds(kind: Unusable, file: PemError["file"], saved: SavedFile = ""): PemError {
  const [found, fix] = UNUSABLE[kind];
  const cause = MANGLED.find(([sign]) => sign.test(textOf(saved)))?.[1] ?? DAMAGED;
  return new PemError(`holds ${found.replace(DAMAGED, cause)}`, fix, file);
}
