import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { restartsIn } from "../../../previewed-restarts";
import { previewDifferences } from "../evidence/preview-difference";
import { EventLog, type ResourceStep } from "./event-log";
import type { Reported } from "./step-log";

/** These leave the state as it is. A change of the config shows in its file. */
const KEEPS_STATE = /^(config|stack (export|output|ls|history))\b/;
const FLAGS_WITH_SCOPE = ["--target", "--exclude", "--replace", "--stack", "--config"];

/** A command of Pulumi, as it must be run for the check. */
export interface CheckedCommand {
  command: string[];
  variables: NodeJS.ProcessEnv;
  /** Throws if the command was a successful update that differs from its preview. */
  finish(code: number, entries: Reported["entries"]): void;
}

/** Sees every command of Pulumi on a stack, and compares each successful update with its preview. */
export class PreviewCheck {
  #last: { inputs: string; steps: ResourceStep[] } | undefined;

  constructor(
    private readonly project: string,
    /** Config files outside of the project. */
    private readonly files: string[] = [],
  ) {}

  forget(): void {
    this.#last = undefined;
  }

  begin(command: string[], variables: NodeJS.ProcessEnv): CheckedCommand {
    const args = command.slice(command.indexOf("pulumi") + 1);
    const last = this.#last;
    if (!KEEPS_STATE.test(args.join(" "))) this.forget();
    // A preview that must be empty concludes the update before it, and announces no further one.
    const isPreview = args[0] === "preview" && !args.includes("--expect-no-changes");
    if (!isPreview && args[0] !== "up") return { command, variables, finish: () => {} };
    const inputs = this.#inputs(args, variables);
    const earlier = last?.inputs === inputs ? [last.steps] : [];
    const skipsPreview = args.includes("--skip-preview");
    if (skipsPreview && earlier.length === 0) return { command, variables, finish: () => {} };
    const log = new EventLog();
    return {
      command: [...command, "--event-log", log.path],
      // The flag exists only with this variable, which the Automation API sets as well.
      variables: { ...variables, PULUMI_DEBUG_COMMANDS: "true" },
      finish: (code, entries) => {
        const runs = log.close();
        if (code !== 0) return;
        if (runs.length !== (isPreview || skipsPreview ? 1 : 2))
          throw new Error(`the event log of pulumi ${args.join(" ")} has ${runs.length} previews and updates`);
        const steps = runs.pop()!;
        if (isPreview) this.#last = { inputs, steps };
        else for (const preview of [...earlier, ...runs]) assertSame(preview, steps, entries);
      },
    };
  }

  /** The program, its config and environment, and the flags that change what it does. */
  #inputs(args: string[], variables: NodeJS.ProcessEnv): string {
    const own = readdirSync(this.project).filter((name) => /\.([cm]?[jt]s|yaml)$/.test(name));
    const files = [...own.map((name) => join(this.project, name)), ...this.files];
    const scope = FLAGS_WITH_SCOPE.map((flag) => args.filter((_, index) => args[index - 1] === flag));
    const contents = files.map((file) => readFileSync(file, "utf8"));
    return JSON.stringify([contents, variables, scope, args.includes("--refresh")]);
  }
}

function assertSame(preview: ResourceStep[], update: ResourceStep[], entries: Reported["entries"]): void {
  const done = entries.flatMap(({ progress }) => (progress?.isDone ? [progress] : []));
  const differences = previewDifferences(preview, update, restartsIn(done));
  if (differences.length === 0) return;
  const advice = "If the case itself has changed the cluster since the preview, call `changedSincePreview`.";
  throw new Error(`the update differs from its preview:\n  ${differences.join("\n  ")}\n${advice}`);
}
