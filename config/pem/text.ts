/** The content of a certificate or key file, as the user saved or pasted it. */
export type SavedFile = string | Uint8Array;

/**
 * PEM and base64 are ASCII, to which UTF-16 adds only a byte order mark and zero bytes. A UTF-16 decoder would hide a CA
 * that was appended in UTF-8, and cannot help if the program has read the file as UTF-8.
 */
export function textOf(file: SavedFile): string {
  return new TextDecoder().decode(Buffer.from(file)).replace(/[\0\uFFFD]/g, "");
}

export function isBlank(file: SavedFile): boolean {
  return textOf(file).trim() === "";
}

/** Undefined if the text is not base64. `Buffer.from` alone would skip wrong characters, and stop at the first padding. */
export function fromBase64(text: string): Buffer | undefined {
  const letters = text.replace(/\s/g, "");
  if (!/^[A-Za-z0-9+/=]+$/.test(letters)) return undefined;
  return Buffer.concat(letters.split(/=+/).map((piece) => Buffer.from(piece, "base64")));
}

/** Whether two texts differ at most in empty lines around their blocks and in the last line break, which etcd ignores. */
export function samePem(a: string, b: string): boolean {
  const tight = (pem: string): string => `\n${pem}\n`.replace(/(^|-----END [A-Z ]+-----)\n+/g, "$1\n");
  return tight(a) === tight(b);
}
