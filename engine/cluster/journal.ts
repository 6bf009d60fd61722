import type { OperationKind } from "../../config";
import { type PlanStep, type RollingRestart, recordedPass, recordedText, rollingLabel } from "../plan";
import type { Condition, ConditionType, Ports, WorkloadEvent, WorkloadPlace } from "../ports";

/** The restart of one member. */
export interface RestartRecord {
  member: string;
  /** The recorded label of the rolling restart, such as `pass 1/2`. */
  pass: string;
  /** Time from the eviction until the cluster was healthy again, in milliseconds. */
  durationMs: number;
  wasLeader: boolean;
}

/** A finished step and its timing. */
export interface TimedStep {
  step: string;
  /** When the previous step ended, in RFC 3339 format. */
  startedAt: string;
  durationMs: number;
  /** The rolling restart that the step belongs to, such as `pass 1/2`. */
  pass?: string;
  /** Present if the step was a restart. */
  restart?: RestartRecord;
  /** What the step has changed, such as `database 2.1 GiB -> 310 MiB`. Present if the step was a defragmentation. */
  result?: string;
}

/** The timing of an update's steps and leader changes. */
export interface Timeline {
  steps: TimedStep[];
  /** Every leader that the update saw, and since when (RFC 3339). */
  leaders: { member: string; since: string }[];
}

/** The record of an update, as it appears in a resource's outputs. */
export interface UpdateRecord {
  /** The steps, as `recordedText` formats them. */
  steps: string[];
  conditions: Condition[];
  restarts: RestartRecord[];
  durationMs: number;
  timeline: Timeline;
}

/**
 * Keeps the record of one update, and reports every finished step to the user. Also writes the main steps as Events on
 * the workload, for people who only see the cluster.
 */
export class Journal {
  private readonly steps: string[] = [];
  private readonly conditions: Condition[] = [];
  private readonly restarts: RestartRecord[] = [];
  private readonly timeline: Timeline = { steps: [], leaders: [] };
  /** The rolling restarts that this half of the update has started. */
  private readonly begun: RollingRestart[] = [];
  private readonly started: number;
  /** When the last step ended. */
  private noted: number;

  constructor(
    private readonly ports: Pick<Ports, "clock" | "report" | "events">,
    private readonly place: WorkloadPlace,
    /** The record of the first half of this update. */
    private readonly earlier?: UpdateRecord,
  ) {
    this.started = ports.clock.monotonic();
    this.noted = this.started;
  }

  /** Records a finished step. `detail`: its result, such as `serving again after 3.1 s`. */
  note(done: PlanStep, condition: ConditionType, detail = "", measured?: Omit<RestartRecord, "pass">): void {
    const step = recordedText(done);
    const pass = recordedPass(done);
    const restart = measured && { ...measured, pass: pass! };
    const result = done.kind === "defragment" && detail;
    this.steps.push(step);
    if (restart) this.restarts.push(restart);
    this.time(step, { ...(pass && { pass }), ...(restart && { restart }), ...(result && { result }) });
    const isCounted = done.during === "rolling-restart" && done.rolling === this.begun.at(-1);
    this.ports.report.step({ step: done, count: isCounted ? this.rollingRestarts : undefined, detail });
    this.condition(condition, step);
    if (restart || result) this.tell(restart ? "MemberRestarted" : "MemberDefragmented", `${step}: ${detail}`);
  }

  /** Shows the user that a step has started, without recording it. */
  begin(step: PlanStep): void {
    this.ports.report.begin?.({ step });
  }

  beginRollingRestart(rolling: RollingRestart, members: string[], pace = ", one at a time"): void {
    if (members.length === 0) return;
    this.begun.push(rolling);
    const order = members.length > 1 ? pace : "";
    this.tell("RollingRestartStarted", `${rollingLabel(rolling)}: restart ${members.join(", ")}${order}`);
  }

  beginRestart(step: PlanStep, turn: number, of: number): void {
    this.ports.report.begin?.({ step, count: Math.max(1, this.rollingRestarts), place: { turn, of } });
  }

  private get rollingRestarts(): number {
    return new Set(this.earlier?.restarts.map(({ pass }) => pass)).size + this.begun.length;
  }

  /** Called with the leader each time the members agree on one. */
  leads(member: string | undefined): void {
    const { leaders } = this.timeline;
    const previous = leaders.at(-1)?.member;
    if (member === undefined || previous === member) return;
    leaders.push({ member, since: new Date(this.ports.clock.now()).toISOString() });
    if (previous !== undefined) this.tell("LeaderMoved", `${member} leads instead of ${previous}`);
  }

  succeeded(operation: OperationKind): void {
    this.condition("Successful", `${operation} finished`);
    if (this.steps.length > 0) this.tell("UpdateCompleted", "every member matches the config");
  }

  /** The update does not wait until the Event is written. */
  private tell(reason: WorkloadEvent["reason"], message: string): void {
    void this.ports.events?.write(this.place, { type: "Normal", reason, message });
  }

  private time(step: string, kept: Pick<TimedStep, "pass" | "restart" | "result">): void {
    const { clock } = this.ports;
    const now = clock.monotonic();
    const durationMs = Math.round(now - this.noted);
    const startedAt = new Date(clock.now() - durationMs).toISOString();
    this.timeline.steps.push({ step, startedAt, durationMs, ...kept });
    this.noted = now;
  }

  /** Keeps the latest entry of each type, as in a Kubernetes status. */
  condition(type: ConditionType, message: string): void {
    const lastTransitionTime = new Date(this.ports.clock.now()).toISOString();
    const entry: Condition = { type, status: "True", reason: type, message, lastTransitionTime };
    const index = this.conditions.findIndex((known) => known.type === type);
    if (index < 0) this.conditions.push(entry);
    else this.conditions[index] = entry;
  }

  /** The combined record of both halves of the update. */
  record(): UpdateRecord {
    const { steps, conditions, restarts, timeline, earlier, ports } = this;
    const [first] = earlier?.timeline.steps ?? [];
    const durationMs = Math.round(
      first ? ports.clock.now() - Date.parse(first.startedAt) : ports.clock.monotonic() - this.started,
    );
    if (!earlier) return { steps, conditions, restarts, durationMs, timeline };
    const leaders = [...earlier.timeline.leaders, ...timeline.leaders];
    return {
      steps: [...earlier.steps, ...steps],
      conditions: [...new Map([...earlier.conditions, ...conditions].map((each) => [each.type, each])).values()],
      restarts: [...earlier.restarts, ...restarts],
      durationMs,
      timeline: {
        steps: [...earlier.timeline.steps, ...timeline.steps],
        leaders: leaders.filter(({ member }, index) => leaders[index - 1]?.member !== member),
      },
    };
  }
}
