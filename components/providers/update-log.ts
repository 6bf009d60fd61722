import { wrap } from "../../config";
import { doneLines, doneText, type Findings, Status, sequenceOf } from "../../engine/driver";
import type { PlanStep, StepReport } from "../../engine/ports";
import { log } from "./engine-log";

/** Matches the URNs of the resources that run steps. They have the same name as their component. */
const WORKER =
  /^(.*etcd:index:Etcd(?:Cluster|Hosts))\$.*?etcd:(?:TrustBundle|(?:Host)?Rollout|Membership|Authentication)(::.*)$/s;

/** The URN of the component for which a resource runs steps; undefined for other resources. */
export function componentOf(resourceUrn: string): string | undefined {
  return WORKER.exec(resourceUrn)?.slice(1).join("");
}

/** The steps after which a client may have lost access, besides those for users. All others only prepare a change. */
const REACH_CLIENTS: PlanStep["kind"][] = [
  "restart",
  "start",
  "remove",
  "reissue",
  "restore-certificate",
  "install-certificate",
  "release-server",
  "await-certificates",
  "await-serving",
  "restart-application",
];

/**
 * The status line and the summary of one cluster's update. Both are logged to the component, because Pulumi keeps
 * messages in order only within one resource, and the row of a changing resource starts with its diff. The summary is
 * written line by line, so an interrupted update has one too. The step methods return the line that they displayed.
 */
export class UpdateLog {
  /** Which clients have lost access, for the end of the summary. */
  private readonly clients = new Set<string>();
  /** The steps that the last check has found. */
  private planned: PlanStep[] = [];
  /** Which clients lose access when the members switch scheme. Cleared once the summary has announced it. */
  private cutOff: string | undefined;
  private readonly warnings = new Set<string>();
  private status = new Status();
  /** Finished steps that will be merged into one line, and their total time in milliseconds. */
  private open = { reports: [] as StepReport[], ms: 0 };
  private startedAt: number | undefined;
  private steppedAt = 0;
  private due: string | undefined;
  private lines = 0;
  private restarts = 0;
  private hasReachedClients = false;

  constructor(
    private readonly urn: string,
    private readonly now: () => number = () => performance.now(),
  ) {}

  predict(steps: PlanStep[], lockouts: Findings["lockouts"] = []): void {
    this.planned = steps;
    this.cutOff = lockouts.find(({ kind, outcome }) => kind === "scheme" && outcome)?.summary;
    for (const { outcome } of lockouts) if (outcome) this.clients.add(outcome);
  }

  /** Runs the update of one resource. */
  async during<T>(work: () => Promise<T>): Promise<T> {
    this.steppedAt = this.now();
    this.startedAt ??= this.steppedAt;
    this.status = new Status(this.planned);
    try {
      const result = await work();
      this.close();
      return result;
    } catch (error) {
      this.fail();
      throw error;
    }
  }

  begin(report: StepReport): string {
    this.closeBefore(report);
    this.announceCutOff(report.step);
    return this.show(this.status.begun(report));
  }

  step(report: StepReport): string {
    this.closeBefore(report);
    const ms = this.lap();
    if (report.step.kind === "restart") this.restarts++;
    this.hasReachedClients ||= report.step.during === "users" || REACH_CLIENTS.includes(report.step.kind);
    const status = this.status.done(report);
    if (sequenceOf(report) === undefined) {
      const listed = this.list(doneText(report), ms);
      // A row has only the first line of a message.
      return listed.includes("\n") ? this.show(status) : listed;
    }
    this.open = { reports: [...this.open.reports, report], ms: this.open.ms + ms };
    return this.show(status);
  }

  /** Logs finished work that is not a planned step. */
  done(line: string): void {
    this.close();
    this.list(line, this.lap());
  }

  /** Adds a fact to the summary, after the steps so far. */
  inform(line: string): void {
    this.close();
    this.keep([line]);
  }

  /** Whether a resource of this cluster has had this warning already. Several of them check the same things. */
  hasWarned(line: string): boolean {
    const isKnown = this.warnings.has(line);
    this.warnings.add(line);
    return isKnown;
  }

  progress(activity: string): void {
    this.show(this.status.during(activity));
  }

  /** `sentence` says when the next update is due. */
  setDue(sentence: string | undefined): void {
    this.due = sentence;
  }

  /** Ends the summary, unless no resource had anything to do. */
  finish(): void {
    const notes = [...this.clients].map((line) => `Note that ${line}.`);
    if (this.startedAt !== undefined) this.end("Finished in", this.due ? [...notes, this.due] : notes);
  }

  /** Ends the summary of a failed update, unless it has done nothing. */
  fail(): void {
    this.close(true);
    const hasLosses = this.hasReachedClients && this.clients.size > 0;
    const notes = hasLosses ? ["The clients that the plan names may already have lost access."] : [];
    if (this.startedAt !== undefined && this.lines > 0) this.end("The update failed after", notes);
  }

  /** Warns before the last rolling restart. A provider is not notified of Ctrl-C, so the summary may never get its end. */
  private announceCutOff(step: PlanStep): void {
    if (!this.cutOff || step.during !== "rolling-restart") return;
    if (step.rolling.reason || step.rolling.number < step.rolling.of) return;
    this.keep([
      `From here on, ${this.cutOff}. If the update is interrupted, Pulumi skips your applications, and they stay cut off until the next \`pulumi up\`.`,
    ]);
    this.cutOff = undefined;
  }

  private end(outcome: string, notes: string[]): void {
    const restarts = this.restarts > 1 ? `${this.restarts} member restarts` : "1 member restart";
    const counted = this.restarts > 0 ? `, with ${restarts}` : "";
    const took = `${outcome} ${Math.round((this.now() - this.startedAt!) / 1000)} s${counted}.`;
    this.keep([took, ...notes]);
    this.startedAt = undefined;
  }

  /** The milliseconds since the last step. */
  private lap(): number {
    const ms = this.now() - this.steppedAt;
    this.steppedAt += ms;
    return ms;
  }

  private closeBefore(report: StepReport): void {
    if (this.open.reports.some((each) => sequenceOf(each) !== sequenceOf(report))) this.close();
  }

  private close(isCut = false): void {
    const lines = doneLines(this.open.reports, isCut);
    for (const line of lines) this.list(line, lines.length === 1 ? this.open.ms : 0);
    this.open = { reports: [], ms: 0 };
  }

  private list(line: string, ms: number): string {
    return this.keep([`${++this.lines}. ${line}${ms >= 2000 ? ` (${Math.round(ms / 1000)} s)` : ""}`]);
  }

  private keep(lines: string[]): string {
    const message = lines.map((line) => wrap(line)).join("\n");
    log({ urn: this.urn, message, severity: "info", ephemeral: false });
    return message;
  }

  /** Not wrapped, because a row shows only one line. Without a terminal, Pulumi prints each row that changes. */
  private show(message: string): string {
    log({ urn: this.urn, message, severity: "info", ephemeral: true });
    return message;
  }
}
