import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type PlanStep, recordedText, stepLines } from "../../../../engine/plan";
import type { CommandResult } from "./command";

/** `count`: the number of its rolling restart within the update. */
export type CountedStep = PlanStep & { count?: number };

/** A step that an update has begun or finished. */
export type Progress = CountedStep & {
  isDone: boolean;
  /** Of a restart that begins: the member's place in the order, from 1. */
  turn?: number;
  /** The result, such as `serving again after 1.2 s`. */
  detail?: string;
  /** The message for the user. */
  line: string;
};

/** One line that step-listener.js has written. */
interface Entry {
  isWatching?: true;
  plan?: { urn: string; steps: CountedStep[] };
  progress?: Progress;
}

/** What a command of Pulumi has printed, and the steps that its providers have reported. */
export interface Reported {
  stdout: string;
  entries: Entry[];
}

/** The file with the steps of one command of Pulumi. */
export class StepLog {
  constructor(private readonly file: string) {
    writeFileSync(file, "");
  }

  /** The environment in which a command writes to this log. */
  variables(others: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
    const preload = `--require ${JSON.stringify(join(__dirname, "step-listener.js"))}`;
    return {
      ...others,
      NODE_OPTIONS: `${preload} ${others.NODE_OPTIONS ?? ""}`.trim(),
      PULUMI_ETCD_STEP_LOG: this.file,
    };
  }

  /** Without a last line that is still being written. */
  get entries(): Entry[] {
    const lines = readFileSync(this.file, "utf8").split("\n").slice(0, -1);
    return lines.map((line) => JSON.parse(line) as Entry);
  }
}

/** Runs a command of Pulumi with a temporary log. */
export async function withStepLog(
  variables: NodeJS.ProcessEnv,
  run: (variables: NodeJS.ProcessEnv) => Promise<CommandResult>,
): Promise<CommandResult & Reported> {
  const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-steps-"));
  try {
    const log = new StepLog(join(folder, "steps.jsonl"));
    const result = await run(log.variables(variables));
    return { ...result, entries: log.entries };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The steps of a preview. Throws unless Pulumi has printed all their lines, in their order. */
export function plannedSteps({ stdout, entries }: Reported): CountedStep[] {
  if (!entries.some(({ isWatching }) => isWatching))
    throw new Error("step-listener.js has heard nothing from the package, so the plan is not known");
  // Pulumi may check a resource twice.
  const plans = new Map(entries.flatMap(({ plan }) => (plan ? [[plan.urn, plan] as const] : [])));
  const withoutSpace = (text: string): string => text.replace(/\s/g, "");
  return [...plans.values()].flatMap(({ steps }) => {
    const lines = stepLines(sharingRestarts(steps));
    if (withoutSpace(stdout).includes(withoutSpace(lines.join("")))) return steps;
    throw new Error(`the preview did not print its plan:\n${lines.join("\n")}\n\nIt printed:\n${stdout}`);
  });
}

/** Gives the steps of each rolling restart one object again. */
function sharingRestarts(steps: CountedStep[]): PlanStep[] {
  const rolling = steps.filter((step) => step.during === "rolling-restart");
  const sharedBy = (count: number) => rolling.find((step) => step.count === count)!.rolling;
  return steps.map((step) => (step.count ? { ...step, rolling: sharedBy(step.count) } : step));
}

/** The same steps as the strings of `lastOperation`, which no release changes. */
export function plannedRecord(preview: Reported): string[] {
  return plannedSteps(preview).map(recordedText);
}

/** The steps that Pulumi has shown in the rows of a running update. A row has only the first line of a message. */
export function shownProgress({ stdout, entries }: Reported): Progress[] {
  const [rows = ""] = stdout.split(/^Diagnostics:$/m);
  const reported = entries.flatMap(({ progress }) => progress ?? []);
  return reported.filter(({ line }) => rows.includes(line.split("\n")[0]!));
}
