import type { X509Certificate } from "node:crypto";
import { certificatesIn, contentOf, nothingIn } from "./content";
import type { ParsedKey } from "./der";
import { holds, PemError } from "./faults";
import { unusableKey } from "./go-keys";
import { writeKey } from "./key";
import { isBlank, type SavedFile } from "./text";

/** Either file may be empty if the other contains both the certificate and the key. */
export interface LeafFiles {
  certificate: SavedFile;
  key: SavedFile;
}

export interface PemLeaf {
  /** The key's certificate, followed by its issuers. */
  certificate: string;
  key: string;
}

/** Parses and re-encodes a certificate, its chain and its key. Throws `PemError`. */
export function readLeaf(files: LeafFiles): PemLeaf {
  const { certificates, keys } = parse(files);
  for (const leaf of certificates) {
    const parsed = keys.find(({ key }) => leaf.checkPrivateKey(key));
    if (!parsed) continue;
    const unusable = unusableKey(leaf.publicKey, "leaf");
    if (unusable) {
      const fix = "Issue the certificate with an RSA (2048 to 8192 bits), ECDSA (P-256, P-384, P-521) or Ed25519 key";
      throw new PemError(`holds ${unusable}, which etcd cannot use`, fix, "key");
    }
    return { certificate: chainOf(leaf, certificates).join(""), key: writeKey(parsed) };
  }
  const fix = "Supply the certificate with its matching key";
  throw new PemError("holds a key that does not belong to its certificate", fix, "key");
}

function parse({ certificate, key }: LeafFiles): { certificates: X509Certificate[]; keys: ParsedKey[] } {
  const { keys, unusable, certificates: withKey } = contentOf(isBlank(key) ? certificate : key);
  if (keys.length === 0 && withKey.length > 0 && contentOf(certificate).keys.length > 0)
    throw new PemError("holds the private key: certificate and key are swapped", "Swap them", "certificate");
  const isInKey = isBlank(certificate) && withKey.length > 0;
  const certificates = isInKey ? certificatesIn(key, "key") : certificatesIn(certificate, "certificate");
  if (keys.length > 0) return { certificates, keys };
  if (unusable[0]) throw isBlank(key) ? holds(unusable[0], "certificate", certificate) : holds(unusable[0], "key", key);
  const rule = withKey.length > 0 && !isBlank(key) ? "holds a certificate, but no private key" : nothingIn(key);
  throw new PemError(rule, "Supply the certificate's private key, in PEM", "key");
}

/** Certificates outside of the chain stay at the end: they may be cross-signed, or roots that members trust. */
function chainOf(leaf: X509Certificate, all: X509Certificate[]): X509Certificate[] {
  const chain = [leaf];
  const isNew = ({ raw }: X509Certificate): boolean => !chain.some((each) => each.raw.equals(raw));
  for (let left = all.filter(isNew); left.length > 0; left = left.filter(isNew)) {
    chain.push(left.find((each) => chain.at(-1)!.checkIssued(each)) ?? left[0]!);
  }
  // A self-signed certificate that appears twice is supplied as its own CA.
  const isOwnCa = leaf.checkIssued(leaf) && all.filter(({ raw }) => raw.equals(leaf.raw)).length > 1;
  return isOwnCa ? [...chain, leaf] : chain;
}
