import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from "node:crypto";
import type { ParsedKey } from "./der";
import { holds } from "./faults";
import { isPlainEc } from "./go-keys";

/** Encodes a private key of a type that etcd supports as PEM. Throws `PemError` if the key is damaged. */
export function writeKey({ key, type }: ParsedKey): string {
  if (!isIntact(key)) throw holds("damagedKey", "key");
  const isOdd = key.asymmetricKeyType === "ec" && !isPlainEc(createPublicKey(key));
  const plain = isOdd ? createPrivateKey({ key: key.export({ format: "jwk" }), format: "jwk" }) : key;
  return plain.export({ type, format: "pem" }).toString();
}

/** A key with a wrong character in its private part still parses, and still matches its certificate. */
function isIntact(key: KeyObject): boolean {
  try {
    if (key.asymmetricKeyType === "rsa") return isConsistentRsa(key);
    const message = Buffer.from("probe");
    return verify(null, message, key, sign(null, message, key));
  } catch {
    return false;
  }
}

/** A test signature is not enough: OpenSSL tolerates one wrong parameter, but Go rejects it (RFC 8017, 3.2). */
function isConsistentRsa(key: KeyObject): boolean {
  const jwk = key.export({ format: "jwk" });
  const number = (base64 = ""): bigint => BigInt(`0x0${Buffer.from(base64, "base64url").toString("hex")}`);
  const [p, q] = [number(jwk.p), number(jwk.q)];
  const fits = (prime: bigint, exponent: bigint): boolean =>
    number(jwk.d) % (prime - 1n) === exponent && (exponent * number(jwk.e)) % (prime - 1n) === 1n;
  const isInverse = (number(jwk.qi) * q) % p === 1n;
  return number(jwk.n) % (p * q) === 0n && fits(p, number(jwk.dp)) && fits(q, number(jwk.dq)) && isInverse;
}
