import { X509Certificate } from "node:crypto";
import { LIMITS } from "../limits";
import { derParts, type ParsedKey, type Part } from "./der";
import { holds, PemError, type Unusable } from "./faults";
import { unparsedKey } from "./go-keys";
import { fromBase64, isBlank, type SavedFile, textOf } from "./text";

/** Everything in a file, in order. */
export interface Content {
  certificates: X509Certificate[];
  keys: ParsedKey[];
  unusable: Unusable[];
}

/** Also matches the BEGIN and END lines of mangled blocks, which must be refused rather than skipped. */
const MARKER = /\p{Dash}{1,5} ?(BEGIN|END)([A-Z0-9#\s]{1,40})(?=\p{Dash})/gu;
const INTACT = /^-----BEGIN [A-Z0-9 ]+-----[^\S\r\n]*[\r\n]([^-]*)-----END [A-Z0-9 ]+-----/;

/**
 * Block types by label, without spaces. `damaged...` applies only if the body is unreadable. Other blocks are skipped.
 */
const LABELS: [RegExp, Unusable][] = [
  [/^(TRUSTED|X509)?CERTIFICATE$/, "damagedCertificate"],
  [/SSH.*PRIVATEKEY$/, "sshKey"],
  [/^ENCRYPTEDPRIVATEKEY$/, "encryptedKey"],
  [/^DSAPRIVATEKEY$/, "dsaKey"],
  [/PRIVATEKEY$/, "damagedKey"],
  [/PUBLICKEY$/, "publicKey"],
  [/CERTIFICATEREQUEST$/, "request"],
  [/^X509CRL$/, "revocations"],
  [/^(PKCS#?7|CMS)/, "pkcs7"],
  [/^PKCS#?12/, "pkcs12"],
];

const MAY_BE_CERTIFICATES: Unusable[] = ["damagedCertificate", "pkcs7", "readAsText"];

export function contentOf(file: SavedFile): Content {
  const parts: Part[] = file.length > LIMITS.certificateSize ? ["tooLarge"] : partsOf(file);
  return {
    certificates: parts.filter((part): part is X509Certificate => part instanceof X509Certificate),
    keys: parts.filter((part): part is ParsedKey => typeof part === "object" && "key" in part),
    unusable: parts.filter((part): part is Unusable => typeof part === "string"),
  };
}

function partsOf(file: SavedFile): Part[] {
  const text = textOf(file);
  const parts = [...binaryParts(Buffer.from(file)), ...blocksOf(text)];
  if (parts.length > 0) return parts;
  if (/^[^\n]{1,250}\.(pem|crt|cer|key|der|p12|pfx)$/i.test(text.trim())) return ["path"];
  if (text.startsWith("PuTTY-User-Key-File")) return ["sshKey"];
  const decoded = fromBase64(text);
  return decoded ? partsOf(decoded) : [];
}

/** DER at the start of the file, or appended to a block. */
function binaryParts(bytes: Buffer): Part[] {
  const ends = [...bytes.toString("latin1").matchAll(/-----END [A-Z0-9 ]+-----\s*/g)];
  return [0, ...ends.map((end) => end.index + end[0].length)].flatMap((start) => derParts(bytes.subarray(start)));
}

function blocksOf(text: string): Part[] {
  const markers = [...text.matchAll(MARKER)];
  return markers.flatMap((marker, index): Part[] => {
    const kind = LABELS.find(([label]) => label.test(marker[2]!.replace(/\s/g, "")))?.[1];
    if (!kind) return [];
    if (marker[1] === "END") return markers[index - 1]?.[1] === "BEGIN" ? [] : [kind];
    const end = markers[index + 1];
    return end?.[1] === "END" ? blockParts(text.slice(marker.index, end.index + end[0].length + 5), kind) : [kind];
  });
}

function blockParts(block: string, kind: Unusable): Part[] {
  // A commented-out CA must not be trusted.
  if (/^[-A-Z0-9 ]+[\r\n]\s*#/.test(block) && /#\s*-----END/.test(block)) return [];
  if (/Proc-Type:\s*4,\s*ENCRYPTED/.test(block)) return ["encryptedKey"];
  if (kind !== "damagedCertificate" && kind !== "damagedKey") return [kind];
  const parts = derParts(fromBase64(INTACT.exec(block)?.[1] ?? "") ?? Buffer.alloc(0));
  return parts.length > 0 ? parts : [kind];
}

/** The certificates of a file. Throws `PemError` if there is none, or if one would be lost or would stop etcd. */
export function certificatesIn(saved: SavedFile, file: PemError["file"]): X509Certificate[] {
  const { certificates, keys, unusable } = contentOf(saved);
  const lost = unusable.find((kind) => certificates.length === 0 || MAY_BE_CERTIFICATES.includes(kind));
  if (lost) throw holds(lost, file, saved);
  if (certificates.length === 0) {
    const rule = keys.length > 0 ? "holds only a private key" : nothingIn(saved);
    throw new PemError(rule, "Supply the certificate in PEM, from its BEGIN line to its END line", file);
  }
  for (const certificate of certificates) {
    const why = unparsedByGo(certificate);
    if (!why) continue;
    const rule = `holds a certificate that etcd cannot read: ${subjectOf(certificate)} has ${why}`;
    throw new PemError(rule, "Reissue that certificate, or remove it", file);
  }
  return certificates;
}

function unparsedByGo({ serialNumber, publicKey }: X509Certificate): string | undefined {
  if (serialNumber.startsWith("-")) return "a negative serial number";
  return unparsedKey(publicKey);
}

export function nothingIn(file: SavedFile): string {
  return isBlank(file) ? "is missing or empty" : "is neither PEM nor DER";
}

export function subjectOf({ subject }: X509Certificate): string {
  return subject?.replaceAll("\n", ", ") ?? "one without a subject";
}
