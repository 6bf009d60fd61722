import { readFileSync } from "node:fs";
import { join } from "node:path";

export const ROOT = join(__dirname, "../../..");
export const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

/** A comment in a code block looks like a heading, and some code looks like a link. */
export function withoutCode(page: string): string {
  return read(page).replace(/^ *```.*?^ *```/gms, "");
}

export function headingsOf(page: string): string[] {
  return withoutCode(page).match(/(?<=^#+ ).*/gm) ?? [];
}

/** The anchor that GitHub gives a heading. */
export function anchor(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, "")
    .replaceAll(" ", "-");
}
