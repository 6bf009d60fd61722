import { readFileSync } from "node:fs";

/** Encodings by byte order mark. Windows PowerShell writes UTF-16, and Pulumi accepts it. */
const ENCODINGS: Record<string, string> = { fffe: "utf-16le", feff: "utf-16be" };

export function readDecoded(path: string): string {
  const bytes = readFileSync(path);
  return new TextDecoder(ENCODINGS[bytes.toString("hex", 0, 2)]).decode(bytes);
}
