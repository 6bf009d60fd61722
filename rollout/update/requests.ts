import { describeProblem, type EtcdSpec, withoutToken } from "../../config";
import { type Cluster, FatalError, type Journal, namedOrdinal, type Observation } from "../cluster";
import {
  type Case,
  changeLedger,
  declineStep,
  type Entry,
  entryFor,
  isPastReturn,
  judge,
  type Ledger,
  type Request,
  type RequestKind,
  readLedger,
  requestOf,
  requestProblem,
  usedWarning,
  withConfigs,
  withEarlier,
  withEntry,
} from "../requests";
import { replacementCase } from "../size";
import { isUnderWay, membersWithVolumes, restoreCase } from "../snapshots";
import { memberStates } from "../walk";
import { refuseUsedRecovery } from "./lost-quorum";

/** What an update does about the one-time requests of its config. */
export interface Review {
  ledger: Ledger;
  /** The values that it carries out. */
  due: Partial<Record<RequestKind, string>>;
  declined: Entry[];
  /** Requests that come too early. They count as used. */
  early: Request[];
  warnings: string[];
  /** Whether it ends after declining: members are down, so it would only wait for them. */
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

/** The config of an update, and that of the last one if it is known. */
export interface Configs {
  spec: EtcdSpec;
  previous: EtcdSpec | undefined;
}

export async function reviewRequests(
  observation: Observation,
  { spec, previous }: Configs,
  kinds: readonly RequestKind[],
): Promise<Review> {
  const { cluster, workload, members } = observation;
  const ledger = withConfigs(await readLedger(cluster, workload), kinds, spec, previous);
  const review: Review = { ledger, due: {}, declined: [], early: [], warnings: [], ends: false };
  for (const request of kinds.flatMap((kind) => requestOf(spec, kind) ?? [])) {
    if (isTooEarly(request, observation, ledger, previous)) {
      await passOver(request, cluster, review);
      continue;
    }
    const found = { ...caseFor(request, observation, spec, review), meant: meantMember(request, observation) };
    const { isDue, declined, warning } = await judge(request, found, ledger, previous !== undefined);
    if (isDue) review.due[request.kind] = request.value;
    if (declined) review.declined.push(declined);
    if (warning) review.warnings.push(warning);
  }
  if (restores(review, observation) || review.due.replace) return review;
  const recover = kinds.includes("recover") ? requestOf(spec, "recover") : undefined;
  if (recover && entryFor(ledger, recover)) refuseUsedRecovery(observation, recover, ledger);
  if (review.declined.length === 0) return review;
  return { ...review, ends: !members || memberStates(cluster.spec, observation).some(({ ready }) => !ready) };
}

/** Advice must not repeat a name that is known to be the wrong one. */
function meantMember({ kind, value }: Request, observation: Observation): string | undefined {
  const [down, ...others] = observation.pods.filter(({ ready }) => !ready);
  return kind === "replace" && others.length === 0 && down?.name !== withoutToken(value) ? down?.name : undefined;
}

function isTooEarly({ kind }: Request, { workload }: Observation, ledger: Ledger, previous?: EtcdSpec): boolean {
  if (kind === "defragment") return !workload || !previous;
  return kind === "replace"
    ? !workload || ledger.restoring?.members === 0
    : !workload && !isPastReturn(ledger.restoring);
}

/** The last config is not enough to remember such a value: that of the first half may be older. */
async function passOver(request: Request, cluster: Cluster, { ledger, early, warnings }: Review): Promise<void> {
  const entry = entryFor(ledger, request);
  // `firstRestore` carries it out, or refuses it.
  if (request.kind === "restore" && (!entry || (await membersWithVolumes(cluster)) === 0)) return;
  const warning = entry ? usedWarning(entry, ledger) : earlyWarning(request);
  if (warning) warnings.push(warning);
  // New hosts have no place for a ledger yet, and their updates have one half.
  if (!cluster.spec.hosts) early.push(request);
}

function earlyWarning(request: Request): string {
  const rule = "is not carried out by the update that creates the cluster, or takes it over";
  return describeProblem(requestProblem(request, { rule, fix: "Leave it out, or write a new value afterwards" }));
}

function restores({ due, ledger: { restoring } }: Review, observation: Observation): boolean {
  return dueSource({ due }) !== undefined || (restoring !== undefined && isUnderWay(observation, restoring));
}

/** The snapshot or the member whose data the cluster is to get. */
export function dueSource({ due }: Pick<Review, "due">): string | undefined {
  return due.restore ?? due.recover;
}

function caseFor(request: Request, observation: Observation, spec: EtcdSpec, review: Review): Case {
  const plain = { isBegun: false, isCalledFor: false };
  if (request.kind === "defragment") return { ...plain, obstacle: async () => undefined };
  if (request.kind !== "replace") return restoreCase(observation, spec, review.ledger, request);
  const declined = (rule: string): Case => ({
    ...plain,
    obstacle: async () => ({ rule, fix: "See afterwards whether the member still needs it" }),
  });
  if (restores(review, observation)) return declined("this update restores the data of all members");
  // Members are added after a replacement, which would wait for this one's pod for ever.
  if (namedOrdinal(spec, { token: request.value }) >= observation.workload!.replicas)
    return declined(`${withoutToken(request.value)} is no member yet`);
  return replacementCase(observation, spec, request.value);
}

/** Writes a review into the ledger. Throws if the update ends with that. */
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
  for (const entry of declined) journal.note(declineStep(entry), entry.declined ?? "", "UpdateDatabase");
  if (ends) throw new FatalError(warnings.join("\n"));
}
