import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PemLeaf, SavedFile } from "../../../../config";

export const base64 = (file: SavedFile): string => Buffer.from(file).toString("base64");
const bodies = (pem: string): string[] => pem.split(/-----.*-----/).filter((body) => body.trim() !== "");
const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, "utf16le");

export const der = (pem: string): Buffer => Buffer.concat(bodies(pem).map((body) => Buffer.from(body, "base64")));

/** What editors, tools and pasting do to PEM. They can be combined in this order. */
export const EDITS: Record<string, (pem: string) => string> = {
  "long lines": (pem) => pem.replace(/(?<!-)\n(?!-)/g, ""),
  "Bag Attributes": (pem) => pem.replaceAll("-----BEGIN", "Bag Attributes\n  localKeyID: 01\nsubject=CN = Zoë\n$&"),
  "blocks glued together": (pem) => pem.replaceAll("-\n-", "--"),
  "a byte order mark before each block": (pem) => pem.replaceAll("-----BEGIN", "\uFEFF$&"),
  "no final line break": (pem) => pem.trimEnd(),
  indentation: (pem) => pem.replace(/^/gm, " \t\u00A0"),
  "trailing blanks": (pem) => pem.replaceAll("\n", " \t\n"),
  "empty lines": (pem) => pem.replaceAll("\n", "\n\n"),
  CRLF: (pem) => pem.replaceAll("\n", "\r\n"),
};

export const ENCODINGS: Record<string, (text: string) => SavedFile> = {
  "UTF-8": (text) => text,
  "UTF-16": utf16,
  "UTF-16, big-endian": (text) => utf16(text).swap16(),
  "UTF-16 read as UTF-8": (text) => utf16(text).toString(),
  "CR alone": (text) => text.replaceAll("\n", "\r"),
  base64,
  "base64 twice": (text) => base64(`${base64(text)}\n`),
};

/** What pasting does to PEM, and the cause that the refusal must name. */
export const MANGLED: [string, RegExp, (pem: string) => string][] = [
  ["one line", /lost its line breaks/, (pem) => pem.replaceAll("\n", " ")],
  ["no white space", /lost its line breaks/, (pem) => pem.replace(/\s/g, "")],
  ["literal \\n", /escapes/, (pem) => pem.replaceAll("\n", "\\n")],
  ["JSON", /escapes/, (pem) => JSON.stringify(pem).replaceAll("/", "\\/").replaceAll("+", "\\u002B")],
  ["typographic dashes", /typographic/, (pem) => pem.replaceAll("-----", "\u2014\u2013")],
  ["minus signs", /typographic/, (pem) => pem.replaceAll("-", "\u2212")],
  ["the quotes of a mail", /quoted mail/, (pem) => pem.replace(/^/gm, "> ")],
  ["invisible characters", /damaged/, (pem) => pem.replaceAll("\n", "\u200B\n")],
  ["too few dashes", /damaged/, (pem) => pem.replaceAll("-----", "----")],
];

export const FORMS: [string, (pem: string) => SavedFile][] = Object.entries({
  ...EDITS,
  ...ENCODINGS,
  DER: der,
  "no BEGIN and END lines": (pem: string) => bodies(pem).join(""),
});

/** What openssl prints in a folder with these files. */
export function openssl(command: string, files: object = {}): Buffer {
  const cwd = mkdtempSync(join(tmpdir(), "etcd-pem-"));
  try {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(cwd, name), content);
    return execFileSync("openssl", command.split(" "), { cwd, stdio: "pipe" });
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** `algorithm`: as for `openssl genpkey`, with its options. */
export function selfSigned(algorithm: string, serial = 1): PemLeaf {
  const key = openssl(`genpkey -algorithm ${algorithm.replaceAll(" ", " -pkeyopt ")}`).toString();
  const request = `req -x509 -key key -subj /CN=own -set_serial ${serial} -addext subjectAltName=IP:127.0.0.1`;
  return { certificate: openssl(request, { key }).toString(), key };
}
