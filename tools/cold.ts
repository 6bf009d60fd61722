import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { cpus, tmpdir, totalmem } from "node:os";
import { join } from "node:path";
import { repository } from "./cluster/clone.ts";
import { output } from "./command.ts";
import { measuredCommit } from "./commit.ts";
import { emptyMachine } from "./empty-machine.ts";
import { runMain, UserError } from "./errors.ts";
import { usesPackagedKubernetes } from "./kubernetes.ts";
import { duration, report } from "./progress.ts";
import type { ToolTime } from "./tool-times.ts";

/** A command and its duration. */
interface Stage {
  command: string;
  seconds: number;
  /** Average load of all cores during the command, from 0 to 1. */
  busy: number;
  tools: ToolTime[];
}

const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-cold-"));
const clone = join(folder, "clone");
const times = join(folder, "tool-times");

await runMain(async () => {
  try {
    await measure();
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

async function measure(): Promise<void> {
  await output("git", ["clone", "--quiet", repository, clone]);
  const commit = await output("git", ["describe", "--always", "--dirty"], { cwd: repository });
  if (commit.trim().endsWith("-dirty")) report("this run does not include uncommitted changes");
  const env = { ...emptyMachine(folder), PULUMI_ETCD_TOOL_TIMES: times };
  const stages: Stage[] = [];
  try {
    for (const command of ["make demo", "make demo-down", "make test"]) stages.push(run(command, env));
  } finally {
    spawnSync("make", ["demo-down"], { cwd: clone, env, stdio: "inherit" });
    // Also after a failure, since the stages before it took long.
    if (stages.length > 0) process.stdout.write(summary(stages));
  }
}

function run(command: string, env: NodeJS.ProcessEnv): Stage {
  rmSync(times, { force: true });
  const [started, before] = [Date.now(), busyTimes()];
  const { status } = spawnSync(command, { shell: true, cwd: clone, env, stdio: "inherit" });
  if (status !== 0) throw new UserError(`\`${command}\` failed with empty caches: see above`);
  const after = busyTimes();
  return {
    command,
    seconds: (Date.now() - started) / 1000,
    busy: (after.busy - before.busy) / (after.all - before.all),
    tools: existsSync(times) ? readTimes() : [],
  };
}

function readTimes(): ToolTime[] {
  const lines = readFileSync(times, "utf8").split("\n").filter(Boolean);
  return lines.map((line) => JSON.parse(line));
}

function busyTimes(): { busy: number; all: number } {
  const all = cpus().map(({ times: { idle, ...others } }) => {
    const busy = Object.values(others).reduce((sum, value) => sum + value, 0);
    return { busy, all: busy + idle };
  });
  return all.reduce((sum, cpu) => ({ busy: sum.busy + cpu.busy, all: sum.all + cpu.all }));
}

function total(stages: Stage[]): number {
  return stages.reduce((sum, { seconds }) => sum + seconds, 0);
}

function summary(stages: Stage[]): string {
  const memory = Math.round(totalmem() / 2 ** 30);
  const rows = stages.flatMap(({ command, seconds, busy, tools }) => {
    const made = tools.reduce((sum, tool) => sum + tool.seconds, 0);
    return [
      [`**\`${command}\`**`, `**${duration(seconds)}**`, share(seconds, stages), `${Math.round(busy * 100)} %`],
      ...tools.map((tool) => [tool.name, duration(tool.seconds), share(tool.seconds, stages), ""]),
      ...(tools.length > 0 ? [["other steps", duration(seconds - made), share(seconds - made, stages), ""]] : []),
    ];
  });
  const lines = [["step", "time", "share", "cores busy"], ["---", "---:", "---:", "---:"], ...rows];
  return `Commit ${measuredCommit(repository)} took ${duration(total(stages))} with empty caches, on ${cpus().length} cores and ${memory} GB of memory.
Kubernetes ${usesPackagedKubernetes() ? "came from conda-forge" : "was compiled"}.

${lines.map((cells) => `| ${cells.join(" | ")} |`).join("\n")}
`;
}

function share(seconds: number, stages: Stage[]): string {
  return `${Math.round((100 * seconds) / total(stages))} %`;
}
