import { createPublicKey } from "node:crypto";
import ssh2 from "ssh2";

/** A value that must not appear in a text. */
export interface SecretValue {
  /** Names the value in a finding, such as `Secret db/etcd-server-cert tls.key`. */
  name: string;
  bytes: Buffer;
}

export interface Finding {
  secret: string;
  /** Encoding of the value in the text, such as `base64`. */
  form: string;
}

interface Needle {
  form: string;
  text: string;
}

/** Shorter values appear by chance. */
const SHORTEST = 12;

/** Finds secrets in a text: verbatim, in JSON, in hexadecimal, or within the base64 of something larger. */
export function findSecrets(text: string, secrets: SecretValue[]): Finding[] {
  // Many forms are the same, and the text may have megabytes.
  const searched = new Map<string, boolean>();
  const appears = (needle: string): boolean => {
    if (!searched.has(needle)) searched.set(needle, text.includes(needle));
    return searched.get(needle)!;
  };
  return secrets.flatMap((secret) => {
    const hit = units(secret.bytes)
      .flatMap(needles)
      .find((needle) => appears(needle.text));
    return hit ? [{ secret: secret.name, form: hit.form }] : [];
  });
}

/** The whole value, and the single lines of a PEM block, because line ends may change. */
function units(bytes: Buffer): Buffer[] {
  const text = bytes.toString("latin1");
  const body = text.includes("-----BEGIN ")
    ? text.split(/\r?\n/).filter((line) => /^[A-Za-z0-9+/=]{32,}$/.test(line))
    : [];
  const known = publicPart(text);
  // With the 70 columns of ssh-keygen, a line may begin within a group of four characters.
  const isPublic = (line: string): boolean =>
    [0, 2].some((skip) => known?.includes(Buffer.from(line.slice(skip), "base64")));
  const lines = body.filter((line) => !isPublic(line));
  return [bytes, ...lines.map((line) => Buffer.from(line, "latin1"))].filter((unit) => unit.length >= SHORTEST);
}

/** Some lines of a private key have only a part of its public key, such as the modulus of RSA. */
function publicPart(pem: string): Buffer | undefined {
  if (pem.includes("OPENSSH PRIVATE KEY")) {
    const parsed = ssh2.utils.parseKey(pem);
    return parsed instanceof Error ? undefined : parsed.getPublicSSH();
  }
  try {
    return pem.includes("PRIVATE KEY") ? createPublicKey(pem).export({ type: "spki", format: "der" }) : undefined;
  } catch {
    return undefined;
  }
}

function needles(unit: Buffer): Needle[] {
  const raw = unit.toString("utf8");
  const escaped = (text: string): string => JSON.stringify(text).slice(1, -1);
  const inJson = [escaped(raw), escapedByGo(escaped(raw))];
  const encoded = [0, 1, 2].map((shift) => base64At(unit, shift));
  return [
    { form: "raw", text: raw },
    ...inJson.map((text) => ({ form: "JSON", text })),
    ...inJson
      .flatMap((text) => [escaped(text), escapedByGo(escaped(text))])
      .map((text) => ({ form: "JSON within JSON", text })),
    { form: "hexadecimal", text: unit.toString("hex") },
    ...encoded.map((text) => ({ form: "base64", text })),
    ...encoded.map((text) => ({ form: "base64url", text: text.replaceAll("+", "-").replaceAll("/", "_") })),
  ];
}

/** Pulumi's JSON is that of Go, which also escapes the characters of HTML. */
function escapedByGo(json: string): string {
  return json.replace(/[<>&]/g, (char) => `\\u00${char.charCodeAt(0).toString(16)}`);
}

/** The base64 characters that depend on these bytes alone, if `shift` bytes precede them in a group of three. */
function base64At(unit: Buffer, shift: number): string {
  const text = Buffer.concat([Buffer.alloc(shift), unit])
    .toString("base64")
    .replace(/=+$/, "");
  const end = (shift + unit.length) % 3 === 0 ? text.length : text.length - 1;
  return text.slice(shift === 0 ? 0 : shift + 1, end);
}

/** Everything in a Kubernetes Secret except certificates. */
export function secretsOfObject(object: {
  metadata: { name: string; namespace?: string };
  data?: unknown;
}): SecretValue[] {
  const data = (object.data ?? {}) as Record<string, string>;
  return Object.entries(data)
    .filter(([key]) => key !== "tls.crt" && key !== "ca.crt")
    .map(([key, value]) => ({
      name: `Secret ${object.metadata.namespace}/${object.metadata.name} ${key}`,
      bytes: Buffer.from(value, "base64"),
    }));
}

const KUBECONFIG_FIELD =
  /^\s*"?(client-key-data|client-certificate-data|certificate-authority-data|token|password)"?:\s*"?([^"\s,]+)"?/gm;

/** Keys, tokens and certificates in a kubeconfig, verbatim and decoded. */
export function secretsOfKubeconfig(text: string): SecretValue[] {
  return [...text.matchAll(KUBECONFIG_FIELD)].flatMap(([, field = "", value = ""]) => [
    { name: `kubeconfig ${field}`, bytes: Buffer.from(value) },
    ...(field.endsWith("-data") ? [{ name: `kubeconfig ${field}`, bytes: Buffer.from(value, "base64") }] : []),
  ]);
}

/** The private keys in a text, such as a decrypted state, in which they are JSON within JSON. */
export function privateKeysIn(name: string, text: string): SecretValue[] {
  const blocks = text.replace(/\\+n/g, "\n").match(/-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]+-----END [A-Z ]+-----/g);
  return [...new Set(blocks)].map((block) => ({ name, bytes: Buffer.from(block) }));
}
