import {
  diffSpecs,
  type EtcdSpec,
  fixedProblems,
  type OperationKind,
  revocableLeaves,
  withoutCode,
} from "../../config";
import type { Action, Update, UpdateRequest } from "../action";
import { Cluster, Journal, refuse, sharingReads, withLease } from "../cluster";
import {
  afterMembershipChange,
  assertHostsAnswer,
  awaitFounding,
  blameLostData,
  type ClusterPresence,
  checkGivenCertificates,
  checkHosts,
  close,
  endAfterMembershipChange,
  type HostsRequest,
  type HostsWork,
  handedProblems,
  handOverLeaves,
  install,
  installFiles,
  isForming,
  memberTroubles,
  pauseIsSet,
  previousCertificateWarnings,
  putBackAfter,
  putBackLeftMembers,
  readPresence,
  rescueStranded,
  schedule,
  settleHosts,
  takeOwnership,
  uninstallDropped,
  withCas,
  withOldServer,
} from "../hosts";
import type { HostsPorts } from "../ports";
import { DESTRUCTIVE } from "../requests";
import { restoreRevocations, retireCertificates, revokeCertificates } from "../tls";
import { anchorsOf, certificatesOf, type Trust } from "../x509";
import { checkAtStart, withStopChecks } from "./checks/run";
import { Execution } from "./execution";
import { withLockouts } from "./findings";
import { findLosses, judgeLosses } from "./lockout";
import { beforeCertificates, reconcileHosts } from "./order";
import { Planner } from "./planner";
import { readAheadOfSteps } from "./read-ahead";
import { type Outcome, outcomeOf, type Preview, previewOf } from "./rollout";
import { wholeUpdate } from "./whole";

/** The spec and CAs of the previous update. */
export type EarlierHosts = Pick<HostsRequest, "spec" | "ca">;

export interface HostsPreview extends Preview {
  /** The members that are down or have no data, each with the reason. */
  drift: string[];
  /** Whether the update consumes the one-time value of `discardData`. */
  discards: boolean;
}

/** Reconciles the membership with the host list and the one-time requests. Skipped if the cluster is not running yet. */
async function reconcileMembership(update: Update, work: HostsWork): Promise<void> {
  const { start, facts, isKnown } = work.presence;
  await update.do(takeOwnership, work);
  // A member that is about to start needs the list, and new hosts get their certificates before the first half.
  if (update.request.spec.tls) await update.do(restoreRevocations).then(() => update.do(retireCertificates));
  const runs = start === "continue" && !isForming(facts, isKnown) && !facts.some(({ isForeign }) => isForeign);
  if (!runs && start !== "restore") return;
  if ((await update.reviewRequests(DESTRUCTIVE)).ends) return;
  await update.do(installFiles, work);
  await reconcileHosts(update);
  if (!update.review.ends) await update.do(uninstallDropped, work);
}

/** A member that is back on an installer's unit has not been compared with this config yet. */
async function putBackFirst(update: Update, work: HostsWork): Promise<OperationKind | undefined> {
  const outcome = await update.do(putBackLeftMembers, work);
  if (outcome !== "done") return outcome;
  await checkHosts(work.cluster.ports, { ...work.request, spec: work.cluster.spec });
  return undefined;
}

/** The same two halves as on Kubernetes, plus the work that controllers and Pulumi would do around them there. */
async function updateHosts(update: Update, work: HostsWork): Promise<OperationKind> {
  let hasNewLeaves = false;
  const firstHalf = async (): Promise<Trust | undefined> => {
    const finalCas = update.request.spec.tls && (await beforeCertificates(update));
    hasNewLeaves = await update.do(handOverLeaves, work);
    return finalCas;
  };
  const kind =
    (await update.do(install, work)) ??
    (await putBackFirst(update, work)) ??
    (await update.do(rescueStranded, work)) ??
    (await update.do(wholeUpdate, { firstHalf }));
  // The certificates that a preview does not know yet are not among those to revoke.
  if (work.isEarly && work.presence.start === "continue") await update.do(revokeCertificates);
  await update.do(close, work);
  await update.do(settleHosts);
  // New certificates from a trusted CA do not change the spec, so comparing specs does not detect them.
  return hasNewLeaves && (kind === "none" || kind === "template") ? "reissue" : kind;
}

/** The whole sequence on hosts. */
async function hostsSequence(update: Update, work: HostsWork): Promise<Result> {
  await reconcileMembership(update, work);
  const result = await update.do(updateMembers, work);
  await update.do(schedule, work);
  return result;
}

type Result = Pick<HostsPreview, "operation" | "drift">;

/** An update reads the hosts again after adding and removing members. A preview cannot, so it may stop here. */
const updateMembers: Action<HostsWork, Result> = {
  sharesReads: true,
  readOnly: "plan",

  async plan(planning, work) {
    const { cluster, presence } = work;
    const ended = await endAfterMembershipChange(planning, work, revokeCertificates);
    const drift = ended || presence.start === "bootstrap" ? [] : await memberTroubles(cluster, presence);
    planning.add({ warnings: drift, place: "first" });
    const operation = ended ?? (await updateHosts(planning, work));
    const hasComparedCas = !ended && planning.did(handOverLeaves);
    return {
      warnings: cluster.spec.tls?.pauseCAChange && !hasComparedCas ? [pauseIsSet()] : [],
      result: { operation, drift },
    };
  },

  async run(running, work) {
    const presence = await afterMembershipChange(work.cluster, work.presence);
    const updating = updateHosts(running, { ...work, presence });
    const operation = await updating.catch(async (error) =>
      blameLostData(work.cluster, presence, (await putBackAfter(work.cluster, running.previous, error)) as Error),
    );
    return { operation, drift: [] };
  },
};

/** Throws `Refusal` if an immutable key has changed. Contacts no host, since a changed address could be any machine. */
export function assertSamePlace(spec: EtcdSpec, earlier: EarlierHosts | undefined): void {
  if (earlier) refuse(fixedProblems(earlier.spec, spec, diffSpecs(earlier.spec, spec)).map(withoutCode));
}

/**
 * Previews an update of hosts, without changing anything. Throws `Refusal`, or `HostError` if a host is unreachable.
 * See `HostsWork` for `isEarly`.
 */
export async function previewHosts(
  ports: HostsPorts,
  request: HostsRequest,
  earlier?: EarlierHosts,
  isEarly = false,
): Promise<HostsPreview> {
  assertSamePlace(request.spec, earlier);
  const faults = isEarly ? [] : await handedProblems(ports, request);
  // For an adoption, `checkHosts` goes first: it says what to pass instead, along with all else the program lacks.
  if (!request.program) refuse(faults);
  const { spec } = isEarly ? request : withCas(request);
  const cluster = new Cluster(ports, spec);
  await assertHostsAnswer(ports, earlier !== undefined);
  const { notes, warnings = [] } = await checkHosts(ports, { ...request, spec }, isEarly);
  refuse(faults);
  await checkAtStart("before any write", { cluster, previous: earlier?.spec, isNew: !earlier });
  const presence = await readPresence(ports, { ...request, spec }, earlier?.spec);
  const planner = new Planner(cluster, updateRequest(spec, request), previousOf(presence, earlier));
  const given = { cluster, request, presence, isEarly, earlier: earlier?.spec };
  await planner.check("hosts read", given);
  const held = isEarly ? { request, warnings: [] } : await withOldServer(cluster, request);
  const coming = { isAdoption: notes.length > 0, ca: isEarly ? undefined : (held.request.ca ?? "") };
  const previous = presence.start === "continue" ? await previousCertificateWarnings(cluster, coming) : [];
  planner.add({ notes, warnings: [...held.warnings, ...warnings, ...previous], place: "first" });
  const work = { ...given, request: held.request };
  const preview = await previewOf(planner, async () => {
    const result = await hostsSequence(planner, work);
    await planner.check("hosts planned", given);
    return result;
  });
  const handed = { leaves: isEarly ? undefined : held.request.leaves, ownServer: request.ownServer };
  const losses = presence.start === "continue" ? await findLosses(planner, givenTrust(request), handed) : [];
  return { ...withLockouts(preview, await judgeLosses(planner, losses)), discards: presence.discards };
}

/** Returns undefined if the CA does not exist yet. */
function givenTrust({ ca = "", leaves }: HostsRequest): Trust | undefined {
  if (certificatesOf(ca).length === 0) return undefined;
  return { pem: ca, server: anchorsOf(leaves.server?.certificate ?? "", ca).join("") || undefined };
}

/** Runs an update of hosts: installs missing members and updates running ones. Only one update runs at a time. */
export async function carryOutHosts(
  ports: HostsPorts,
  request: HostsRequest,
  earlier?: EarlierHosts,
): Promise<Outcome> {
  assertSamePlace(request.spec, earlier);
  // A certificate may have expired since the preview.
  refuse(await handedProblems(ports, request));
  const { spec } = withCas(request);
  // Check the hosts before taking the Lease, which is a file on the first host.
  await checkHosts(ports, { ...request, spec });
  if (!earlier) await awaitFounding(new Cluster(ports, spec));
  await readPresence(ports, request, earlier?.spec);
  return withLease(ports, request.spec, request.holder, async (guarded) => {
    const journal = new Journal(guarded, spec);
    const cluster = new Cluster(sharingReads(withStopChecks(guarded)), spec);
    readAheadOfSteps(cluster);
    // Another update may have run meanwhile.
    const presence = await readPresence(cluster.ports, request, earlier?.spec);
    const previous = previousOf(presence, earlier);
    const execution = new Execution(cluster, updateRequest(spec, request), previous, journal);
    await checkGivenCertificates(cluster, request, presence.start === "continue");
    const held = await withOldServer(cluster, request);
    const { operation } = await hostsSequence(execution, { cluster, request: held.request, presence });
    return outcomeOf(execution, operation);
  });
}

function updateRequest(spec: EtcdSpec, request: HostsRequest): UpdateRequest {
  const { owner, planned, revocations, applications, earlierApplications: before = {}, areSupplied = false } = request;
  const { client, ...members } = request.leaves;
  const [root] = revocableLeaves(spec.tls);
  const now = {
    ...(root && { client: { generation: root.generation, certificate: client?.certificate } }),
    ...applications,
  };
  const { acceptChanges, createsCaKey } = request;
  const clients = { now, before, members, areSupplied };
  return { spec, owner, planned, revocations, clients, acceptChanges, createsCaKey };
}

function previousOf({ start }: ClusterPresence, earlier: EarlierHosts | undefined): EtcdSpec | undefined {
  return earlier && (start === "continue" || start === "restore") ? withCas(earlier).spec : undefined;
}
