import type { OperationKind } from "../../config";
import type { Condition, ConditionType, Ports, WorkloadEvent, WorkloadPlace } from "../ports";
import type { PlanStep } from "./step";

/** The restart of one member. */
export interface RestartRecord {
  member: string;
  /** The pass, in the words of the steps, such as `pass 1/2`. */
  pass: string;
  /** Time from the eviction until the gate was open again, in milliseconds. */
  durationMs: number;
  wasLeader: boolean;
}

/** A finished step, and its time. */
export interface TimedStep {
  step: string;
  /** The end of the step before, RFC 3339. */
  startedAt: string;
  durationMs: number;
  /** The pass that the step belongs to, such as `pass 1/2`. Absent in records of earlier releases. */
  pass?: string;
  /** Present if the step was a restart. */
  restart?: RestartRecord;
  /** What the step has changed, such as `database 2.1 GiB -> 310 MiB`. Present if the step was a defragmentation. */
  result?: string;
}

type KeptWithStep = Pick<TimedStep, "pass" | "restart" | "result">;

/** When an update did what. */
export interface Timeline {
  steps: TimedStep[];
  /** Every leader that the walk has seen, and since when, RFC 3339. */
  leaders: { member: string; since: string }[];
}

/** The record of an update, as it is in a resource's outputs. */
export interface Record {
  /** The steps, in the words of the plan. */
  steps: string[];
  conditions: Condition[];
  restarts: RestartRecord[];
  durationMs: number;
  timeline: Timeline;
}

/**
 * Keeps the record of one update, and reports every finished step to the user. For people who only see the cluster, it
 * writes the main ones as Events of the workload.
 */
export class Journal {
  private readonly steps: string[] = [];
  private readonly conditions: Condition[] = [];
  private readonly restarts: RestartRecord[] = [];
  private readonly timeline: Timeline = { steps: [], leaders: [] };
  private readonly started: number;
  /** When the last step ended. */
  private noted: number;

  constructor(
    private readonly ports: Pick<Ports, "clock" | "report" | "events">,
    private readonly place: WorkloadPlace,
  ) {
    this.started = ports.clock.monotonic();
    this.noted = this.started;
  }

  note(done: PlanStep | string, detail: string, condition: ConditionType, restart?: RestartRecord): void {
    const { text: step, pass } = typeof done === "string" ? { text: done, pass: restart?.pass } : done;
    if (restart) this.restarts.push(restart);
    this.finish(step, detail, condition, { ...(pass && { pass }), ...(restart && { restart }) });
    if (restart) this.tell("MemberRestarted", detail ? `${step}: ${detail}` : step);
  }

  /** Notes a defragmentation. The record keeps its result. */
  defragmented(step: string, result: string): void {
    this.finish(step, result, "UpdateDatabase", { result });
    this.tell("MemberDefragmented", `${step}: ${result}`);
  }

  private finish(step: string, detail: string, condition: ConditionType, kept: KeptWithStep = {}): void {
    this.steps.push(step);
    this.time(step, kept);
    this.ports.report.step({ step, detail, condition });
    this.condition(condition, step);
  }

  /** Called before these members are restarted. */
  restarting(pass: string, members: string[]): void {
    if (members.length === 0) return;
    this.ports.report.restarting?.(pass);
    const order = members.length > 1 ? ", one at a time" : "";
    this.tell("RollingRestartStarted", `${pass}: restart ${members.join(", ")}${order}`);
  }

  /** Shows the present activity to the user. It is not recorded. */
  progress(line: string): void {
    this.ports.report.progress?.(line);
  }

  /** Called with the leader each time the members agree on one. */
  leads(member: string | undefined): void {
    const { leaders } = this.timeline;
    const former = leaders.at(-1)?.member;
    if (member === undefined || former === member) return;
    leaders.push({ member, since: new Date(this.ports.clock.now()).toISOString() });
    if (former !== undefined) this.tell("LeaderMoved", `${member} leads instead of ${former}`);
  }

  succeeded(operation: OperationKind): void {
    this.condition("Successful", `${operation} finished`);
    if (this.steps.length > 0) this.tell("UpdateCompleted", "every member matches the config");
  }

  /** The update does not wait until the Event is written. */
  private tell(reason: WorkloadEvent["reason"], message: string): void {
    void this.ports.events?.write(this.place, { type: "Normal", reason, message });
  }

  private time(step: string, kept: KeptWithStep): void {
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

  record(): Record {
    const { steps, conditions, restarts, timeline } = this;
    const durationMs = Math.round(this.ports.clock.monotonic() - this.started);
    return { steps, conditions, restarts, durationMs, timeline };
  }
}
