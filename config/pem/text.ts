/** The content of a certificate or key file, as the user saved or pasted it. */
export type SavedFile = string | Uint8Array;

/** The text of a file without artifacts from editors, shells and JSON. */
export function textOf(file: SavedFile): string {
  return (
    Buffer.from(file)
      .toString()
      // PEM is ASCII, so this decodes UTF-16 of either byte order, even if it was appended to UTF-8 or read as UTF-8.
      .replace(/[\0\p{Cf}\uFFFD]/gu, "")
      .replace(/\\{1,4}u(00[0-7][0-9a-f])/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
      .replace(/\\{1,4}[nrt]|\r/g, "\n")
      .replaceAll("\\/", "/")
      .replace(/\p{Pd}/gu, "-")
  );
}

export function isBlank(file: SavedFile): boolean {
  return textOf(file).trim() === "";
}

/** Undefined if the text is not base64. `Buffer.from` alone would skip wrong characters, and stop at the first padding. */
export function fromBase64(text: string): Buffer | undefined {
  const letters = text.replace(/[\s"'>]/g, "");
  if (!/^[A-Za-z0-9+/=]+$/.test(letters)) return undefined;
  return Buffer.concat(letters.split(/=+/).map((piece) => Buffer.from(piece, "base64")));
}

/** Whether two texts differ at most in empty lines around their blocks and in the last line break, which etcd ignores. */
export function samePem(a: string, b: string): boolean {
  const tight = (pem: string): string => `\n${pem}\n`.replace(/(^|-----END [A-Z ]+-----)\n+/g, "$1\n");
  return tight(a) === tight(b);
}
