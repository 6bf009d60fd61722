import { createInterface } from "node:readline/promises";
import { wrap } from "../../config";
import { type access, doneText } from "../../engine/driver";
import type { ReportPort, StepReport } from "../../engine/ports";
import { type Streams, UserError } from "../shared";

/** Prints the plan and each step as a line, which suits both a terminal and the log of a CI job. */
export class Terminal implements ReportPort, access.PlanReport {
  private readonly warned = new Set<string>();
  private last = "";

  constructor(private readonly streams: Streams) {}

  plan(lines: string[]): void {
    for (const line of lines) this.streams.out(`${wrap(line)}\n`);
  }

  begin({ step, place }: StepReport): void {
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

  warn(line: string): void {
    if (!this.warned.has(line)) this.streams.error(`${wrap(`warning: ${line}`)}\n`);
    this.warned.add(line);
  }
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
