import { readFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../cluster/environment";
import type { PulumiStack } from "./pulumi";

/** Gives a stack the config of one in stacks/, and returns that file's text. The salt belongs to the stack. */
export function takeShippedConfig(stack: PulumiStack, name: string): string {
  const content = readFileSync(join(repository, "stacks", `Pulumi.${name}.yaml`), "utf8");
  const salt = /^encryptionsalt:.*$/m.exec(stack.saveConfig())?.[0] ?? "";
  stack.restoreConfig(`${content.replace(/^encryptionsalt:.*$/m, "")}\n${salt}\n`);
  return content;
}
