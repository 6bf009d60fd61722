import { describeProblem, type EtcdSpec } from "../../config";
import { type Cluster, FatalError, hasKubernetes, type Journal, type Observation } from "../cluster";
import type { Ports } from "../ports";
import { type Entry, entryFor, type Ledger, withConfigs, withEarlier, withEntry } from "./ledger";
import { type Request, type RequestKind, requestOf, requestProblem } from "./request";
import { type Case, declineStep, judge, usedWarning } from "./review";
import { changeLedger, readLedger } from "./store";

/** What an update does about the one-time requests of its config. */
export interface Review {
  ledger: Ledger;
  /** The values to run. */
  due: Partial<Record<RequestKind, string>>;
  declined: Entry[];
  /** Requests that come too early. They count as used. */
  early: Request[];
  warnings: string[];
  /** Whether the update stops after declining, because members are down and it would only wait for them. */
  ends: boolean;
}

export const NO_REQUESTS: Review = {
  ledger: { entries: [] },
  due: {},
  declined: [],
  early: [],
  warnings: [],
  ends: false,
};

/** The config of an update, and the previous config if it is known. */
export interface Configs {
  spec: EtcdSpec;
  previous: EtcdSpec | undefined;
}

/** A request, and all that is known when it is reviewed. */
export interface Asking<P extends Ports = Ports> extends Configs {
  request: Request;
  observation: Observation<P>;
  /** The review so far, covering the preceding requests. */
  review: Review;
}

/** An operation's rules for one kind of request. */
export interface RequestRule<P extends Ports = Ports> {
  kind: RequestKind;
  /** Whether the cluster is too new for it. */
  isTooEarly(asking: Asking<P>): boolean;
  /** Whether the code that creates the cluster handles this request. */
  isForCreation?(asking: Asking<P>): Promise<boolean>;
  caseOf(asking: Asking<P>): Case;
  /** Whether the update continues although members are down, because this request brings them back. */
  mends?(review: Review, observation: Observation<P>): boolean;
  /** Throws `Refusal` if the value was used, and only a new one can bring the members back. */
  assertUnused?(asking: Asking<P>): void;
}

/** Reviews the requests of these kinds, in their order. */
export async function reviewRequests(
  rules: RequestRule[],
  observation: Observation,
  configs: Configs,
  kinds: readonly RequestKind[],
): Promise<Review> {
  const { spec, previous } = configs;
  const { cluster, workload, pods, members } = observation;
  const ledger = withConfigs(await readLedger(cluster, workload), kinds, spec, previous);
  const review: Review = { ledger, due: {}, declined: [], early: [], warnings: [], ends: false };
  const asked = kinds.flatMap((kind) => {
    const [request, rule] = [requestOf(spec, kind), rules.find((each) => each.kind === kind)];
    return request && rule ? [{ rule, asking: { ...configs, request, observation, review } }] : [];
  });
  for (const { rule, asking } of asked) await (rule.isTooEarly(asking) ? passOver : decide)(rule, asking);
  if (rules.some((rule) => rule.mends?.(review, observation))) return review;
  for (const { rule, asking } of asked) rule.assertUnused?.(asking);
  if (review.declined.length === 0) return review;
  const ready = pods.filter((pod) => pod.ready && !pod.terminating);
  return { ...review, ends: !members || ready.length < cluster.spec.replicas };
}

async function decide(rule: RequestRule, asking: Asking): Promise<void> {
  const { request, review, previous } = asking;
  const { isDue, declined, warning } = await judge(request, rule.caseOf(asking), review.ledger, previous !== undefined);
  if (isDue) review.due[request.kind] = request.value;
  if (declined) review.declined.push(declined);
  if (warning) review.warnings.push(warning);
}

/**
 * Skips a request that comes too early, and records it. The previous config is not enough, because the first half's may
 * be older.
 */
async function passOver(rule: RequestRule, asking: Asking): Promise<void> {
  if (await rule.isForCreation?.(asking)) return;
  const { request, review, observation } = asking;
  const entry = entryFor(review.ledger, request);
  const warning = entry ? usedWarning(entry, review.ledger) : earlyWarning(request);
  if (warning) review.warnings.push(warning);
  // New hosts cannot store a ledger yet, and their updates are not split into halves.
  if (hasKubernetes(observation)) review.early.push(request);
}

function earlyWarning(request: Request): string {
  const rule = "is skipped by the update that creates or adopts the cluster";
  return describeProblem(requestProblem(request, { rule, fix: "Leave it out, or write a new value afterwards" }));
}

/** The snapshot or member to take the cluster's data from. */
export function dueSource({ due }: Pick<Review, "due">): string | undefined {
  return due.restore ?? due.recover;
}

/** Writes a review to the ledger. Throws if the update must stop there. */
export async function recordReview(
  cluster: Cluster,
  { ledger: { entries }, declined, early, warnings, ends }: Review,
  { spec, previous }: Configs,
  kinds: readonly RequestKind[],
  journal: Journal,
): Promise<void> {
  if (entries.length + declined.length + early.length === 0) return;
  await changeLedger(cluster, (ledger) =>
    declined.reduce(withEntry, withEarlier(withConfigs(ledger, kinds, spec, previous), early)),
  );
  for (const entry of declined) journal.note(declineStep(entry), "UpdateDatabase", entry.declined);
  if (ends) throw new FatalError("ETCD_REQUEST_DECLINED", warnings.join("\n"));
}
