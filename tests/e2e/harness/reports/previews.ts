import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../cluster/environment";
import { messageLines, resourceRows } from "../program/terminal-lines";
import type { Scenario } from "../scenario";

/**
 * Writes a plain preview below docs/, with one row for each resource, as in a terminal. What differs from run to run is
 * replaced, so that diffs show changes of the product only.
 */
export function documentPreview({ namespace }: Scenario, name: string, printed: string): void {
  const end = printed.slice(printed.search(/^(Outputs|Resources):$/m)).trimEnd();
  const lines = [
    printed.split("\n")[0],
    ...resourceRows(printed),
    "",
    "Diagnostics:",
    ...messageLines(printed),
    "",
    end,
  ];
  const stable = `${lines.join("\n")}\n`
    .replaceAll(namespace, "example")
    .replace(/(the last operation \(\w+), \S+ took \d+ s/, "$1, 2026-01-01) took 60 s");
  writeFileSync(join(repository, "docs", name), stable);
}
