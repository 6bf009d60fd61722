import type { CodedProblem, EtcdSpec, OperationKind } from "../../config";
import { type Cluster, isOnKubernetes, type Journal, type Observation } from "../cluster";
import type { PlanStep } from "../plan";
import type { HostsPorts, KubePorts, Ports } from "../ports";
import type { RequestKind, Review } from "../requests";
import type { Trust } from "../x509";
import type { State, UpdateRequest } from "./state";

/** One thing that an update does. A preview plans it, `pulumi up` runs it, and both have the same steps. */
export interface Action<In = void, Out = void, P extends Ports = Ports> {
  /** Whether the action requires Kubernetes. On hosts it is skipped, and its result is undefined. */
  needsKubernetes?: true;
  /** Like `needsKubernetes`, for actions that require hosts. */
  needsHosts?: true;
  /**
   * How to plan the action for a read-only account, which cannot query members or read Secrets: with `plan`, or with a
   * dedicated function. `skip` means no steps and an undefined result. `problems` is never called.
   */
  readOnly: "plan" | "skip" | Action<In, Out, P>["plan"];
  /** The reasons to refuse the action. */
  problems?(planning: Planning<P>, input: In): Promise<CodedProblem[]>;
  /** Returns the action's steps and the state after them. Changes nothing. */
  plan(planning: Planning<P>, input: In): Promise<Planned<Out>>;
  run(running: Running<P>, input: In): Promise<Out>;
  /**
   * Set if the action is planned from the live cluster, so that planning it again would repeat the same work. Not for
   * actions with a result.
   */
  isPlannedOnce?: true;
  /** Set if the action changes nothing in `State`, so that the cluster need not be read again. */
  keepsState?: true;
  /** Set if `run` may use the reads that came with the `State`. Any other action reads everything anew. */
  sharesReads?: true;
}

/** An action that determines for itself whether it has work to do. `engine/update/order.ts` defines when it is checked. */
export interface Operation<Work = unknown, P extends Ports = Ports> extends Action<Work, void, P> {
  /** Undefined if there is nothing to do. */
  due(update: Update<P>): Promise<Work | undefined>;
  /** Whether `backup.before` takes a snapshot first. */
  risksData?: true;
}

/** These types require the flag, so that such an action never runs on the other platform. */
export type KubeAction<In = void, Out = void> = Action<In, Out, KubePorts> & { needsKubernetes: true };
export type KubeOperation<Work> = Operation<Work, KubePorts> & { needsKubernetes: true };
export type HostsOperation<Work> = Operation<Work, HostsPorts> & { needsHosts: true };

export function appliesTo(cluster: Cluster, action: Pick<Action, "needsKubernetes" | "needsHosts">): boolean {
  return isOnKubernetes(cluster) ? !action.needsHosts : !action.needsKubernetes;
}

/** What an action adds to a preview. */
export interface Part {
  steps?: PlanStep[];
  notes?: string[];
  /** See `Findings`. */
  leaderNote?: string | undefined;
  warnings?: string[] | undefined;
  /** See `Findings`. */
  outage?: string;
  /** Where to show the notes and warnings, if not in step order. Only the last rolling restart shows its notes. */
  place?: "first" | "rolling-restart" | "last";
  /** The changes to the state. */
  after?: Partial<State>;
  /** The kind of update to report if the config has not changed. `none`: this part's steps do not count. */
  kind?: OperationKind | undefined;
  /** Set if the action starts only while the cluster is healthy. */
  health?: Health | undefined;
  /** Whether the action brings back members that are down, so that the update may start on an unhealthy cluster. */
  mends?: boolean;
}

export interface Health {
  /** Whether the action restarts the members. A restart may be what fixes a member that is down. */
  restarts?: true;
  /** The members that the action removes. The first of them may be down. */
  leaving?: string[];
  /** The alarms that the action disarms. */
  disarms?: string[];
}

// biome-ignore lint/suspicious/noConfusingVoidType: actions without a result use void
export type Planned<Out> = Part & ([Out] extends [void] ? { result?: undefined } : { result: Out });

/** The interface through which the phases run actions. It is the same in a preview and in `pulumi up`. */
export interface Update<P extends Ports = Ports> {
  /** The cluster, with the requested spec. */
  readonly cluster: Cluster<P>;
  readonly request: UpdateRequest;
  /** The spec of the last update; absent if the cluster is new. */
  readonly previous: EtcdSpec | undefined;
  /** The one-time requests that were reviewed so far. */
  readonly review: Review;
  /** The state of the cluster after the actions so far. */
  look(): Promise<State<P>>;
  /** The actual state of the cluster. In a preview, actions do not change it. */
  live(): Promise<State<P>>;
  /** For work that only the members can confirm. An update that finds any waits until they answer, then checks again. */
  whileAnswering<T>(find: (observation: Observation<P>) => Promise<T[]>): Promise<T[]>;
  /** Decides which one-time requests are due, and records those that are declined. */
  reviewRequests(kinds: readonly RequestKind[]): Promise<Review>;
  do<Out>(action: Action<void, Out>): Promise<Out>;
  do<In, Out>(action: Action<In, Out>, input: In): Promise<Out>;
  did(action: AnyAction): boolean;
  /** Runs the checks of engine/update/checks/table.ts for this moment. An update leaves that to the preview before it. */
  check(moment: PlanMoment, finalCas?: Trust): Promise<void>;
}

type PlanMoment =
  | "CAs known"
  | "before trusting CAs"
  | "before second half"
  | "second half begins"
  | "before restarts"
  | "second half planned"
  | "new cluster planned";

export type AnyAction = Pick<Action<never, unknown>, "run">;

export interface Planning<P extends Ports = Ports> extends Update<P> {
  /** The plan so far. */
  readonly parts: readonly PlannedPart[];
  /** Like `parts`, without the parts that another resource's preview shows. */
  readonly shown: readonly PlannedPart[];
  /** Adds a part that does not belong to an action. */
  add(part: Part): void;
  /** The parts of one action. */
  partsOf(action: AnyAction): PlannedPart[];
}

export interface PlannedPart extends Part {
  /** The changes that the preceding parts made to the state. */
  before: Partial<State>;
}

export interface Running<P extends Ports = Ports> extends Update<P> {
  readonly journal: Journal;
  /** Makes the next `look` read the cluster again. This happens after each action anyway. */
  forget(): void;
}
