import { createPublicKey, type KeyObject } from "node:crypto";

/** OpenSSL supports more key types than Go, which etcd is written in. */

const TLS_CURVES = ["prime256v1", "secp384r1", "secp521r1"];
/** Go verifies signatures on this curve, but cannot use it in a handshake. */
const P224 = "secp224r1";

/** Describes the public key if Go refuses to parse its certificate. A single such CA prevents etcd from starting. */
export function unparsedKey(key: KeyObject): string | undefined {
  if (key.asymmetricKeyType !== "ec") return undefined;
  const curve = key.asymmetricKeyDetails?.namedCurve ?? "(unnamed)";
  if (curve === P224) return undefined;
  if (!TLS_CURVES.includes(curve)) return `a key on the curve ${curve}, not on P-256, P-384 or P-521`;
  return isPlainEc(key) ? undefined : "a key with explicit curve parameters or a compressed point";
}

/** Whether a public key uses a named curve and has both coordinates, as it does after a round trip through JWK. */
export function isPlainEc(key: KeyObject): boolean {
  const der = (each: KeyObject): Buffer => each.export({ type: "spki", format: "der" });
  return der(key).equals(der(createPublicKey({ key: key.export({ format: "jwk" }), format: "jwk" })));
}

/** Describes the public key if Go cannot use it for a handshake (`leaf`) or to verify a signature (`ca`). */
export function unusableKey(key: KeyObject, role: "leaf" | "ca"): string | undefined {
  const type = key.asymmetricKeyType ?? "unknown";
  if (type === "ed25519") return undefined;
  if (type === "ec")
    return role === "leaf" && key.asymmetricKeyDetails?.namedCurve === P224 ? "a key on the curve P-224" : undefined;
  if (type !== "rsa") return `a key of type ${type.toUpperCase()}`;
  const bits = key.asymmetricKeyDetails?.modulusLength ?? 0;
  return bits < 1024 || (role === "leaf" && bits > 8192) ? `an RSA key of ${bits} bits` : undefined;
}
