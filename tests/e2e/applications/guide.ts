import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { repository } from "../harness/cluster/environment";

/** A code block below a heading of docs/reference/client-libraries.md. */
export function guideBlock(heading: string, index = 0): string {
  const sections = readFileSync(join(repository, "docs/reference/client-libraries.md"), "utf8").split(/^## /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? "";
  const block = [...section.matchAll(/^```\w+\n(.*?)^```$/gms)][index];
  if (!block) throw new Error(`docs/reference/client-libraries.md has no block ${index + 1} below "${heading}"`);
  return block[1]!;
}

/** The stack config below a heading, as arguments of an EtcdCluster. */
export function guideArguments(heading: string): Record<string, object> {
  return parse(guideBlock(heading).replace(/^etcd:/gm, ""));
}
