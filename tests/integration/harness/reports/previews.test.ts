import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { messageLines } from "../../../e2e/harness/program/terminal-lines";

const FOLDER = join(__dirname, "../../../../docs/previews");

test.each(readdirSync(FOLDER))("%s has one plan, on its first screen and in short lines", (file) => {
  const printed = readFileSync(join(FOLDER, file), "utf8");
  expect(printed.match(/^ +Plan: /gm)).toHaveLength(1);
  expect(printed.split("\n", 30).join("\n")).toContain("Plan: ");
  expect(messageLines(printed).filter((line) => line.length > 100)).toEqual([]);
  expect(printed).not.toMatch(/resourceUrn|dryRun|__\w+/);
});
