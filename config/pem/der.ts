import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import type { Unusable } from "./faults";

export interface ParsedKey {
  key: KeyObject;
  /** The original key format. It is preserved, because some clients read only one format. */
  type: "pkcs1" | "sec1" | "pkcs8";
}

/** One item in a file. */
export type Part = X509Certificate | ParsedKey | Unusable;

/** The tag and length of an ASN.1 SEQUENCE, in hexadecimal. */
const SEQUENCE = "30(?:[0-7].|80|81..|82.{4}|83.{6})";

/** Formats by their first bytes. PEM labels may be wrong, and OpenSSL errors do not say what a file actually is. */
const BEGINNINGS = (
  [
    ["pkcs8", `${SEQUENCE}02010[01]30`],
    ["pkcs1", `${SEQUENCE}02010[01]02`],
    ["sec1", `${SEQUENCE}02010104`],
    ["pkcs12", `${SEQUENCE}020103`],
    ["pkcs7", `${SEQUENCE}06092a864886f70d010702`],
    ["encryptedKey", `${SEQUENCE}${SEQUENCE}06..2a864886f70d010[5c]`],
    ["publicKey", `${SEQUENCE}${SEQUENCE}06`],
    ["request", `${SEQUENCE}${SEQUENCE}020100${SEQUENCE}3[01]`],
    ["certificate", `${SEQUENCE}${SEQUENCE}(?:a003|02)`],
    ["keyStore", "feedfeed|cececece"],
    ["readAsText", "30efbfbd"],
  ] as const
).map(([format, bytes]) => ({ format, pattern: new RegExp(`^(?:${bytes})`) }));

/** X.509 version 1 has no version field, and no extensions that could say whether a certificate is a CA. */
export function isVersion1({ raw }: X509Certificate): boolean {
  return new RegExp(`^${SEQUENCE}${SEQUENCE}02`).test(raw.toString("hex", 0, 32));
}

/** The items in binary data; empty if the format is unknown. */
export function derParts(der: Buffer): Part[] {
  const beginning = der.toString("hex", 0, 32);
  const format = BEGINNINGS.find(({ pattern }) => pattern.test(beginning))?.format;
  if (format === "certificate") return certificates(der);
  if (format === "pkcs1" || format === "sec1" || format === "pkcs8") return [privateKey(der, format)];
  return format ? [format] : [];
}

function certificates(der: Buffer): Part[] {
  try {
    const first = new X509Certificate(der);
    // OpenSSL decodes the public key only on demand.
    void first.publicKey;
    return [first, ...derParts(der.subarray(first.raw.length))];
  } catch {
    return ["damagedCertificate"];
  }
}

function privateKey(der: Buffer, type: ParsedKey["type"]): Part {
  try {
    return { key: createPrivateKey({ key: der, format: "der", type }), type };
  } catch {
    return "damagedKey";
  }
}
