import type { EtcdSpec } from "../../config";
import {
  type Action,
  type AnyAction,
  appliesTo,
  lookAt,
  type Part,
  type Planned,
  type PlannedPart,
  type Planning,
  type State,
  type UpdateRequest,
} from "../action";
import { type Cluster, type Observation, refuse } from "../cluster";
import type { HostsWork } from "../hosts";
import { DESTRUCTIVE, declineStep, NO_REQUESTS, type RequestKind, type Review, reviewRequests } from "../requests";
import type { Trust } from "../x509";
import type { Moments, PlanMoment } from "./checks/moments";
import type { Row } from "./checks/row";
import { runChecks } from "./checks/run";
import { changesMembers } from "./checks/same-data";
import { type Findings, findingsOf } from "./findings";
import { REQUEST_RULES } from "./order";

interface Entry extends PlannedPart {
  action?: AnyAction | undefined;
}

/** Previews an update: plans each action against the state that the earlier actions would leave, and changes nothing. */
export class Planner implements Planning {
  readonly parts: Entry[] = [];
  review = NO_REQUESTS;
  private readonly reviewed: RequestKind[] = [];
  private readonly checked = new Set<Row>();
  private first: Promise<State> | undefined;
  /** The changes that the plan so far makes to the live state. */
  private state: Partial<State> = {};
  /** The number of leading parts that are hidden, because the preview of another resource shows them. */
  private leftOut = 0;

  constructor(
    readonly cluster: Cluster,
    readonly request: UpdateRequest,
    readonly previous: EtcdSpec | undefined,
  ) {}

  live(): Promise<State> {
    this.first ??= lookAt(this.cluster, this.request, this.previous);
    return this.first;
  }

  async look(): Promise<State> {
    return { ...(await this.live()), ...this.state };
  }

  async whileAnswering<T>(find: (observation: Observation) => Promise<T[]>): Promise<T[]> {
    return find((await this.look()).observation);
  }

  /** Reviews each kind of request only once, in whichever half of the update reaches it first. */
  async reviewRequests(kinds: readonly RequestKind[]): Promise<Review> {
    if (this.review.ends) return this.review;
    const open = kinds.filter((kind) => !this.reviewed.includes(kind));
    const { spec, previousOfFirstHalf } = this.request;
    const previous = this.previous ?? (kinds === DESTRUCTIVE ? previousOfFirstHalf : undefined);
    const found = await reviewRequests(REQUEST_RULES, (await this.live()).observation, { spec, previous }, open);
    this.reviewed.push(...open);
    this.add({ steps: found.declined.map(declineStep), warnings: found.warnings });
    this.review = { ...found, due: { ...this.review.due, ...found.due } };
    return this.review;
  }

  async do<In, Out>(action: Action<In, Out>, input?: In): Promise<Out> {
    if (!appliesTo(this.cluster, action) || (action.isPlannedOnce && this.did(action))) return undefined as Out;
    const { result, ...part } = await this.plan(action, input as In);
    this.add(part, action);
    if (part.steps?.some(changesMembers)) await this.check("membership changes");
    return result as Out;
  }

  async check(moment: PlanMoment, input?: Trust | HostsWork): Promise<void> {
    const given = [this, input] as Parameters<Moments[PlanMoment]>;
    for (const part of await runChecks(moment, given, this.checked)) this.add(part);
  }

  protected async plan<In, Out>(action: Action<In, Out>, input: In): Promise<Planned<Out>> {
    refuse((await action.problems?.(this, input)) ?? []);
    return action.plan(this, input);
  }

  add(part: Part, action?: AnyAction): void {
    this.parts.push({ ...part, action, before: this.state });
    this.state = { ...this.state, ...part.after };
  }

  did(action: AnyAction): boolean {
    return this.partsOf(action).length > 0;
  }

  partsOf(action: AnyAction): PlannedPart[] {
    return this.parts.filter((part) => part.action === action);
  }

  /** Hides the steps and notes so far, but keeps their effect on the state. */
  leaveOut(): void {
    this.leftOut = this.parts.length;
  }

  get shown(): PlannedPart[] {
    return this.parts.slice(this.leftOut);
  }

  get findings(): Findings {
    return findingsOf(this.shown, this.parts);
  }
}
