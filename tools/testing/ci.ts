import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { elapsed, report } from "../progress.ts";
import { failure, isSuccess, none, sum, summary, type Tally, withoutSkips } from "../tally.ts";
import { Stopped, untilEnd } from "./jest.ts";

/* `node tools/testing/ci.ts [--no-skips] "make TARGET"...`: runs each, also after a failure, and adds up their tests. */

async function tallyOf(command: string, file: string): Promise<Tally> {
  const started = Date.now();
  const [program = "", ...args] = command.split(" ");
  const status = await untilEnd(spawn(program, [...args, `TALLY=${file}`], { stdio: "inherit" }));
  report(`${command}: ${status === 0 ? "passed" : "FAILED"} (${elapsed(started)})`);
  if (!existsSync(file)) return failure(`${command} has left no result`);
  const tally: Tally = JSON.parse(readFileSync(file, "utf8"));
  if (status === 0 || tally.failures.length > 0) return tally;
  return sum(tally, failure(`${command} has ended with ${status ?? "a signal"}`));
}

const { values, positionals } = parseArgs({ options: { "no-skips": { type: "boolean" } }, allowPositionals: true });
const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-ci-"));
try {
  let ran = none;
  for (const [index, command] of positionals.entries())
    ran = sum(ran, await tallyOf(command, join(folder, `${index}.json`)));
  const total = values["no-skips"] ? withoutSkips(ran) : ran;
  process.stdout.write(summary(total));
  process.exitCode = isSuccess(total) ? 0 : 1;
} catch (error) {
  if (!(error instanceof Stopped)) throw error;
  report(error.message);
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true });
}
