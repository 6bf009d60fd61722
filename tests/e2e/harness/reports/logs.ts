import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../cluster/environment";
import type { Scenario } from "../scenario";

/** Writes the output of an update below docs/logs. */
export function documentLog({ namespace }: Scenario, name: string, title: string, printed: string): void {
  const log = printed
    .replaceAll(namespace, "example")
    .replace(/^@ .*\n/gm, "")
    .replace(/^Outputs:\n[\s\S]*?(?=^Resources:)/m, "")
    .replace(/ +$/gm, "");
  const head = `# ${title}, on the local Kubernetes. The progress dots and the outputs are left out.`;
  const command = "$ pulumi up --yes --skip-preview --non-interactive";
  writeFileSync(join(repository, "docs/logs", name), `${head}\n${command}\n${log.trimEnd()}\n`);
}

/** Draws the README's picture from the last operation of the stack. */
export async function documentTimeline({ stack }: Scenario): Promise<void> {
  const input = JSON.stringify(await stack.outputs());
  const picture = execFileSync(process.execPath, ["tools/timeline-picture.ts"], { cwd: repository, input });
  writeFileSync(join(repository, "docs/timeline.svg"), picture);
}
