import { createInterface } from "node:readline/promises";
import { wrap } from "../../config";
import { type access, doneText } from "../../engine/driver";
import type { ReportPort, StepReport } from "../../engine/ports";
import { type Streams, UserError } from "../shared";

const WHILE_STOPPED = ["stop", "check-unused", "delete-volume", "write", "start", "resume"];

/** Prints the plan and each step as a line, which suits both a terminal and the log of a CI job. */
export class Terminal implements ReportPort, access.PlanReport {
  private readonly warned = new Set<string>();
  private last = "";
  private areStopped = false;

  constructor(private readonly streams: Streams) {}

  plan(lines: string[]): void {
    for (const line of lines) this.streams.out(`${wrap(line)}\n`);
  }

  begin({ step, place }: StepReport): void {
    this.areStopped = (step.during === "restore" || step.during === "recover") && WHILE_STOPPED.includes(step.kind);
    if (place) this.progress(`restarting ${step.member} (${place.turn} of ${place.of})`);
  }

  step(report: StepReport): void {
    this.plan([doneText(report)]);
  }

  progress(line: string): void {
    if (line !== this.last) this.plan([`  ${line}`]);
    this.last = line;
  }

  inform(line: string): void {
    this.plan([line]);
  }

  /** What the user must know if a signal ends the update. */
  interrupted(): void {
    const outage = this.areStopped ? " Until then, the members may stay stopped." : "";
    const text = `The update was interrupted. Run it again: it finishes, or rolls back if you have reverted the config.${outage}`;
    this.streams.error(`${wrap(text)}\n`);
  }

  warn(line: string): void {
    if (!this.warned.has(line)) this.streams.error(`${wrap(`warning: ${line}`)}\n`);
    this.warned.add(line);
  }
}

/** Calls `explain` before Ctrl-C or SIGTERM ends the process. Returns a function that stops listening. */
export function onInterruption(explain: () => void): () => void {
  const forget = (): void => void process.off("SIGINT", end).off("SIGTERM", end);
  const end = (signal: NodeJS.Signals): void => {
    forget();
    explain();
    process.kill(process.pid, signal);
  };
  process.on("SIGINT", end).on("SIGTERM", end);
  return forget;
}

/** Throws `UserError` unless the user types yes. */
export async function ask(): Promise<void> {
  if (!process.stdin.isTTY)
    throw new UserError("There is no terminal to ask for confirmation. Pass --yes to go ahead, or --preview");
  const prompt = createInterface({ input: process.stdin, output: process.stdout });
  // Ctrl-C and Ctrl-D reject.
  const answer = await prompt.question("Go ahead? Only yes is accepted: ").catch(() => "");
  prompt.close();
  if (answer.trim().toLowerCase() !== "yes") throw new UserError("Cancelled");
}
