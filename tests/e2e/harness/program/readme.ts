import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../cluster/environment";
import { small } from "./small";

/** The first block of a language in README.md, or in another page, after the given text; `""`: commands. */
export function readmeBlock(after: string, language: "ts" | "sh" | "", page = "README.md"): string {
  const text = readFileSync(join(repository, page), "utf8");
  const from = text.indexOf(after);
  const block = new RegExp(`^\`\`\`${language}\n([\\s\\S]*?)^\`\`\`$`, "m").exec(text.slice(from));
  if (from < 0 || !block) throw new Error(`${page} has no such block after "${after}"`);
  return block[1]!;
}

/** The program of the quick start, with one small member in a namespace of its own. */
export function readmeProgram(): string {
  return readmeBlock("## Quick start", "ts")
    .replace("replicas: 3,", small())
    .replace('"shop"', `"orders-${randomUUID().slice(0, 8)}"`);
}
