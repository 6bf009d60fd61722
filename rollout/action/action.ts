import type { CodedProblem, ConfigProblem, EtcdSpec, OperationKind } from "../../config";
import type { KubeObject } from "../../manifests";
import { type Cluster, isOnKubernetes, type Journal, type Observation } from "../cluster";
import type { PlanStep } from "../plan";
import type { HostsPorts, KubePorts, Ports } from "../ports";
import type { RequestKind, Review } from "../requests";
import type { State, UpdateRequest } from "./state";

/** One thing that an update does. A preview plans it, `pulumi up` runs it, and both have the same steps. */
export interface Action<In = void, Out = void, P extends Ports = Ports> {
  /** Whether it needs what only Kubernetes has. Elsewhere it is left out, and its result is undefined. */
  needsKubernetes?: true;
  /** The same for what only hosts have. */
  needsHosts?: true;
  /**
   * How it is planned for an account that may only read, which can ask no member and may see no Secret: with `plan`, with
   * `assume`, or with a function of its own. `skip`: it has no steps, and its result is undefined. `problems` is never asked.
   */
  readOnly: "plan" | "assume" | "skip" | Action<In, Out, P>["plan"];
  /** The reasons to refuse it. */
  problems?(planning: Planning<P>, input: In): Promise<CodedProblem[]>;
  /** Its steps, and the state after them. Changes nothing. */
  plan(planning: Planning<P>, input: In): Promise<Planned<Out>>;
  run(running: Running<P>, input: In): Promise<Out>;
  /** For GitOps: as `plan`, without asking the cluster. Default: `plan`. */
  assume?(planning: Planning<P>, input: In): Promise<Planned<Out>>;
  /** For GitOps: what people apply and do. Default: they do each step. */
  script?(script: Script, input: In, part: Part): void;
  /** Whether it is planned from the live cluster, which would show the same work again. Not for actions with a result. */
  isPlannedOnce?: true;
  /** Whether it changes nothing that `State` has, so that the cluster need not be read again. */
  keepsState?: true;
}

/** An action that finds its own work. `rollout/update/order.ts` says when it is asked. */
export interface Operation<Work = unknown, P extends Ports = Ports> extends Action<Work, void, P> {
  /** Undefined if there is nothing to do. */
  due(update: Update<P>): Promise<Work | undefined>;
  /** Whether `backup.before` takes a snapshot first. */
  risksData?: true;
  /** For GitOps: the problems if the change asks for it, and applying YAML cannot do it. */
  liveOnly?(from: EtcdSpec, to: EtcdSpec): Iterable<ConfigProblem>;
}

/** Refuses an update, or adds notes and warnings to its preview, which Pulumi also runs right before each update. */
export type Check<In = void> = (planning: Planning, input: In) => Promise<Part>;

/** A check of what only Kubernetes has. */
export function kubeCheck<In = void>(check: (planning: Planning<KubePorts>, input: In) => Promise<Part>): Check<In> {
  return async (planning, input) =>
    isOnKubernetes(planning.cluster) ? check(planning as Planning<KubePorts>, input) : {};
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
  /** Where its notes and warnings stand, if not in the order of the steps. Only the last rolling restart shows its notes. */
  place?: "first" | "rolling-restart" | "last";
  /** What is different afterwards. */
  after?: Partial<State>;
  /** What the update is called if the config has not changed. `none`: its steps do not count. */
  kind?: OperationKind | undefined;
  /** Present if it begins only while the cluster is healthy. */
  health?: Health | undefined;
  /** Whether it brings back members that are down, so that the update may start although the cluster is not healthy. */
  mends?: boolean;
}

export interface Health {
  /** Whether it restarts the members. A restart may be what one that is down needs. */
  restarts?: true;
  /** The members that it removes. The first of them may be down. */
  leaving?: string[];
  /** The alarms that it ends. */
  disarms?: string[];
}

// biome-ignore lint/suspicious/noConfusingVoidType: actions without a result have this one
export type Planned<Out> = Part & ([Out] extends [void] ? { result?: undefined } : { result: Out });

/** An update, as the order of actions sees it: the same in a preview and in `pulumi up`. */
export interface Update<P extends Ports = Ports> {
  /** With the spec of the request. */
  readonly cluster: Cluster<P>;
  readonly request: UpdateRequest;
  /** The spec of the last update; absent if the cluster is new. */
  readonly previous: EtcdSpec | undefined;
  /** The one-time requests that were reviewed so far. */
  readonly review: Review;
  /** The cluster as the actions so far leave it. */
  look(): Promise<State<P>>;
  /** The cluster as it is. In a preview, no action changes that. */
  live(): Promise<State<P>>;
  /** For work that only members can confirm. An update that finds some waits until they answer, and asks again. */
  whileAnswering<T>(find: (observation: Observation<P>) => Promise<T[]>): Promise<T[]>;
  /** Decides which one-time requests are due, and records those that are declined. */
  reviewRequests(kinds: readonly RequestKind[]): Promise<Review>;
  do<Out>(action: Action<void, Out>): Promise<Out>;
  do<In, Out>(action: Action<In, Out>, input: In): Promise<Out>;
  did(action: AnyAction): boolean;
  /** Only a preview runs a check, and only once. */
  check<In = void>(check: Check<In>, input?: In): Promise<void>;
}

export type AnyAction = Pick<Action<never, unknown>, "run">;

export interface Planning<P extends Ports = Ports> extends Update<P> {
  /** The plan so far. */
  readonly parts: readonly PlannedPart[];
  /** Without the parts that the preview of another resource shows. */
  readonly shown: readonly PlannedPart[];
  /** Adds a part that is no action's. */
  add(part: Part): void;
  /** The parts of one action. */
  partsOf(action: AnyAction): PlannedPart[];
}

export interface PlannedPart extends Part {
  /** What the parts before it have changed. */
  before: Partial<State>;
}

export interface Running<P extends Ports = Ports> extends Update<P> {
  readonly journal: Journal;
  /** Makes the next look read the cluster again. That is so after each action anyway. */
  forget(): void;
}

/** The objects that change during an update. */
export interface ChangingObjects {
  workload: KubeObject;
  /** Absent without TLS, or if the CAs are not known. */
  trustBundle?: KubeObject | undefined;
  /** With the issuer of `tls.issuer`. */
  certificates: KubeObject[];
}

/** The stages of a change for GitOps, while they are written. */
export interface Script {
  readonly from: EtcdSpec;
  readonly to: EtcdSpec;
  readonly objects: ChangingObjects;
  /** What follows belongs to a stage of this name. */
  begin(name: string): void;
  apply(changed: Partial<ChangingObjects>): void;
  /** Work for people. */
  tell(step: PlanStep): void;
}
