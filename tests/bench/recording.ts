import { execFileSync } from "node:child_process";
import { availableParallelism, cpus, totalmem } from "node:os";
import { measuredCommit } from "../../tools/commit";
import { environment, repository } from "../e2e/harness/cluster/environment";
import { lockedVersion } from "../e2e/harness/program/locked";
import { publish } from "./report/page";
import { missedGoals, type Row } from "./report/results";

/** Each step has its own limit. After Jest's, a part would go on beside the next one. */
export const NO_LIMIT_MS = 24 * 3_600_000;

export const commit = measuredCommit(repository);
const hardware = `${availableParallelism()} cores (${cpus()[0]?.model}) and ${Math.round(totalmem() / 2 ** 30)} GiB`;

export function machine(env = environment().variables): string {
  const cli = execFileSync("pulumi", ["version"], { env, encoding: "utf8" }).trim();
  const pulumi = `Pulumi's SDK ${lockedVersion("@pulumi/pulumi")} and a build of its CLI ${cli.replace(/^v/, "")}`;
  return `${hardware}, with Node ${process.versions.node}, ${pulumi}`;
}

export const say = (line: string): boolean => process.stderr.write(`${line}\n`);

/** Prints a row, and puts it into the report. */
export function record(row: Row, env?: NodeJS.ProcessEnv): void {
  say(`  ${JSON.stringify(row)}`);
  for (const sentence of "samplesMs" in row ? missedGoals(row) : []) say(`  ${sentence}`);
  publish(repository, { ...row, commit, machine: machine(env) });
}
