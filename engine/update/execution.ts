import type { EtcdSpec } from "../../config";
import {
  type Action,
  type AnyAction,
  appliesTo,
  lookAt,
  type Running,
  type State,
  type UpdateRequest,
} from "../action";
import { explainFailure } from "../checks";
import {
  Cluster,
  Journal,
  lastingProblem,
  type Observation,
  Refusal,
  sharingReads,
  type UpdateRecord,
  unshared,
  withLease,
} from "../cluster";
import { withSplitAdvice } from "../members";
import type { KubePorts } from "../ports";
import { NO_REQUESTS, type RequestKind, type Review, recordReview, reviewRequests } from "../requests";
import { withStopChecks } from "./checks/run";
import { REQUEST_RULES } from "./order";
import { readAheadOfSteps } from "./read-ahead";

/** Runs an update. Each action records the steps that it completes. */
export class Execution implements Running {
  review = NO_REQUESTS;
  /** The latest observation; cleared after any action that may have changed the cluster. */
  private state: State | undefined;
  private readonly done = new Set<AnyAction>();

  constructor(
    readonly cluster: Cluster,
    readonly request: UpdateRequest,
    readonly previous: EtcdSpec | undefined,
    readonly journal: Journal,
  ) {}

  async look(): Promise<State> {
    this.state ??= await this.cluster.despiteOutage(() => {
      readAheadOfSteps(this.cluster);
      return lookAt(this.cluster, this.request, this.previous);
    });
    return this.state;
  }

  live(): Promise<State> {
    return this.look();
  }

  forget(): void {
    this.state = undefined;
    this.cluster.ports.reads?.forget();
  }

  async whileAnswering<T>(find: (observation: Observation) => Promise<T[]>): Promise<T[]> {
    const { observation } = await this.look();
    const found = await find(observation);
    if (found.length === 0 || observation.members) return found;
    return this.cluster.wait("ETCD_NO_ANSWER", "the members to answer", async () => {
      this.forget();
      const { observation: next } = await this.look();
      return next.members ? { done: await find(next) } : (next.silence ?? "no member answers");
    });
  }

  async reviewRequests(kinds: readonly RequestKind[]): Promise<Review> {
    const configs = { spec: this.request.spec, previous: this.previous };
    const review = async () => reviewRequests(REQUEST_RULES, (await this.look()).observation, configs, kinds);
    const others = Object.entries(this.review.due).filter(([kind]) => !kinds.includes(kind as RequestKind));
    // A one-time request must not be declined only because a leader election is under way.
    await lastingProblem(this.cluster.ports.clock, async () => {
      this.review = await this.cluster.retry("the record of one-time requests to be read", review);
      if (!this.review.ends) return undefined;
      this.forget();
      return this.review;
    });
    // Requests of other kinds stay due.
    this.review = { ...this.review, due: { ...Object.fromEntries(others), ...this.review.due } };
    await recordReview(this.cluster, this.review, configs, kinds, this.journal);
    return this.review;
  }

  async do<In, Out>(action: Action<In, Out>, input?: In): Promise<Out> {
    if (!appliesTo(this.cluster, action)) return undefined as Out;
    const run = (): Promise<Out> => action.run(this, input as In);
    const result = await (action.sharesReads ? run() : unshared(this.cluster.ports, run));
    this.done.add(action);
    if (!action.keepsState) this.state = undefined;
    return result;
  }

  async check(): Promise<void> {}

  did(action: AnyAction): boolean {
    return this.done.has(action);
  }
}

/**
 * Runs one half of an update on Kubernetes, holding the cluster's Lease. A failure is recorded as an Event on the
 * workload. A refusal is not: it changes nothing, and the cluster may belong to another stack.
 */
export async function execute<T>(
  ports: KubePorts,
  request: UpdateRequest & { firstRecord?: UpdateRecord | undefined },
  previous: EtcdSpec | undefined,
  run: (execution: Execution) => Promise<T>,
): Promise<T> {
  const { spec, holder, firstRecord } = request;
  try {
    return await withLease(ports, spec, holder, (guarded) =>
      run(
        new Execution(
          new Cluster(sharingReads(withStopChecks(guarded)), spec),
          request,
          previous,
          new Journal(guarded, spec, firstRecord),
        ),
      ),
    );
  } catch (error) {
    await withSplitAdvice(new Cluster(ports, spec), error);
    await explainFailure(new Cluster(ports, spec), error);
    const message = (error as Error).message.replaceAll("\n", "; ");
    // Wait for the Event to be written, because Pulumi may kill this process right after the error.
    if (!(error instanceof Refusal))
      await ports.events?.write(spec, { type: "Warning", reason: "UpdateFailed", message });
    throw error;
  }
}
