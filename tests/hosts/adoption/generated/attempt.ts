import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Operator } from "../operator";
import { SIGN_WITH_CA } from "../story";
import { operatorsBundle } from "./certificates";
import type { Cluster } from "./cluster";

const MOST_BLOCKS = 2;
const COMMAND_MS = 6 * 60_000;

export interface Outcome {
  blocks: number;
  /** The errors of the preview that was refused without a block. Absent: the cluster is adopted. */
  refusal?: string[];
}

/** Follows the guide as far as pasted blocks lead. It never accepts a change. */
export async function attemptAdoption(cluster: Cluster, operator: Operator): Promise<Outcome> {
  const { installation, pki } = cluster;
  if (installation.tls && installation.tls.operatorHas !== "no key") {
    cluster.lendCa(operator.folder);
    writeFileSync(join(operator.folder, "ca.pem"), operatorsBundle(pki, installation));
    operator.lines.push(SIGN_WITH_CA);
  }
  for (let blocks = 0; ; blocks++) {
    const { hasPassed, diagnostics } = await run(operator, ["preview"]);
    const [, block] = /of the same name:\n((?: {6}.*\n)+)/.exec(diagnostics) ?? [];
    if (block === undefined) {
      if (!hasPassed) return { blocks, refusal: errorsIn(diagnostics) };
      await mustPass(operator, ["up", "--yes"]);
      return { blocks };
    }
    if (blocks === MOST_BLOCKS) throw new Error(`the preview prints a third block:\n${block}`);
    if (block.includes("acceptChanges")) throw new Error(`a block accepts changes for the operator:\n${block}`);
    operator.lines.push(block);
    // An installation has at most one secret.
    for (const [, key] of block.matchAll(/requireSecret\("(.+?)"\)/g)) {
      if (!installation.secret) throw new Error(`a block asks for the secret ${key}, but there is none`);
      await mustPass(operator, ["config", "set", "--secret", key!, "--", installation.secret.value]);
    }
  }
}

export async function mustPass(operator: Operator, args: string[]): Promise<void> {
  const { hasPassed, diagnostics } = await run(operator, args);
  if (hasPassed) return;
  throw new Error(`pulumi ${args[0]} has failed: ${errorsIn(diagnostics)[0]}\n${diagnostics.slice(-6000)}`);
}

async function run(operator: Operator, args: string[]) {
  const command = operator.start(...args);
  const timer = setTimeout(command.kill, COMMAND_MS);
  const code = await command.code.finally(() => clearTimeout(timer));
  const { output } = command;
  if (code === null) throw new Error(`pulumi ${args[0]} has not ended in time:\n${output.slice(-6000)}`);
  return { hasPassed: code === 0, diagnostics: output.slice(Math.max(0, output.lastIndexOf("Diagnostics:"))) };
}

/** Each in one line. */
function errorsIn(diagnostics: string): string[] {
  const errors = diagnostics.replace(/^Resources:[\s\S]*/m, "").split(/^ *(?=error: |warning: )/m);
  return errors
    .filter((text) => text.startsWith("error: "))
    .map((text) =>
      text
        .replace(/^error: (.*? has a problem: )?|^ +at .*/gm, "")
        .replace(/\s+/g, " ")
        .trim(),
    );
}
