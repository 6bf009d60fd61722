import { readFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../cluster/environment";

/** The first block of a language in README.md, or in another page, after the given text; `""`: commands. */
export function readmeBlock(after: string, language: "ts" | "sh" | "", page = "README.md"): string {
  const text = readFileSync(join(repository, page), "utf8");
  const from = text.indexOf(after);
  const block = new RegExp(`^\`\`\`${language}\n([\\s\\S]*?)^\`\`\`$`, "m").exec(text.slice(from));
  if (from < 0 || !block) throw new Error(`${page} has no such block after "${after}"`);
  return block[1]!;
}
