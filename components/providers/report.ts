import { wrap, wrapWarning } from "../../config";
import { plainText, type ReportPort, rollingLabel, type StepReport } from "../../rollout";
import { type LogLine, log } from "./engine-log";

/** The labels of the rolling restarts that this update has begun, by cluster. */
const begun = new Map<string, string[]>();

/** Reports steps to the user, in the resource's row and in the log. */
export class EngineReport implements ReportPort {
  constructor(private readonly urn: string) {}

  step({ step, detail }: StepReport): void {
    this.log(wrap(this.numbered(detail ? `${step}: ${detail}` : step)));
  }

  restarting(label: string): void {
    begun.set(this.cluster, [...(begun.get(this.cluster) ?? []), label]);
  }

  /** Reports a plan in one message, so that no other lines appear in it. */
  plan(lines: string[]): void {
    if (lines.length > 0) this.log(lines.map((line) => wrap(line)).join("\n"));
  }

  /** For lines that need an action of the user. The CLI repeats warnings at the end. */
  warn(line: string): void {
    this.log(wrapWarning(line), { severity: "warning" });
  }

  /** Shows a line only in the resource's row, until the next line. It is not wrapped: a row shows only one line. */
  progress(line: string): void {
    this.log(this.numbered(line), { ephemeral: true });
  }

  /** TrustBundle and Rollout of one cluster differ only in their type. */
  private get cluster(): string {
    return this.urn.replace(":TrustBundle::", ":Rollout::");
  }

  /** Without a total, which TrustBundle cannot know: Pulumi checks Rollout only afterwards. */
  private numbered(text: string): string {
    const label = rollingLabel(text);
    const labels = (label && begun.get(this.cluster)) || [];
    return (label && labels.at(-1) === label ? `rolling restart ${labels.length}: ` : "") + plainText(text);
  }

  private log(message: string, { ephemeral = false, severity = "info" }: Partial<LogLine> = {}): void {
    log({ urn: this.urn, message, severity, ephemeral });
  }
}
