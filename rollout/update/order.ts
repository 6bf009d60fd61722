import { appliesTo, hasTlsMembers, type Operation, type Update } from "../action";
import type { Cluster } from "../cluster";
import { prepareFirst } from "../operations/create";
import { defragment } from "../operations/defragment";
import { grow } from "../operations/grow";
import { join } from "../operations/join";
import { leave } from "../operations/leave";
import { joinOld, removeOld } from "../operations/migrate";
import { move } from "../operations/move";
import { addUsersFirst } from "../operations/qualify";
import { replace } from "../operations/replace";
import { resize, scaleBack } from "../operations/resize";
import { restore } from "../operations/restore";
import { saveFirst } from "../operations/snapshot";
import { DESTRUCTIVE, EVERY_REQUEST, type RequestRule } from "../requests";
import {
  checkApplications,
  findDistrust,
  isHeld,
  keptTrust,
  learnCas,
  makeLeavesUsable,
  mendCaFiles,
  mendTrust,
  mentionOldCa,
  mustServe,
  releaseServer,
  renewExpired,
  renewHeld,
  repairTrust,
  restartApplications,
  restoreBundle,
  restoreHeld,
  serveLeaves,
  setBundle,
  staysHeld,
  sweepProbes,
  syncCaFiles,
  syncLeaves,
  walkOntoBundle,
  walkOntoSecrets,
  walkToSpec,
  withCaFiles,
  withUnknown,
} from "../tls";
import { beyond, mergeTrust, type Trust } from "../x509";
import { shareWorkload } from "./field-managers";

/** When each operation is asked whether it is due. */
const ORDER = {
  /** There must be a cluster, with the right data. */
  data: [restore],
  joining: [joinOld],
  /** No other member may restart while one is down. */
  members: [scaleBack, replace],
  /** Hosts come and go before anything else changes: the certificates to come lack the names of those that leave. */
  hosts: [leave, replace, join],
  /** A full disk may be why members are not healthy, and no member restarts while the alarm NOSPACE is raised. */
  beforeRestarts: [grow, defragment],
  /** New members start on the template that the others have. One may find a smaller claim that was left. */
  afterRestarts: [resize, move, grow, removeOld],
} satisfies { [turn: string]: Operation[] };

export const OPERATIONS: Operation[] = [...new Set(Object.values(ORDER).flat())];

export function operationsOf(cluster: Cluster): Operation[] {
  return OPERATIONS.filter((operation) => appliesTo(cluster, operation));
}

export function rulesOf(cluster: Cluster): RequestRule[] {
  return operationsOf(cluster).flatMap(({ requests = [] }) => requests);
}

/**
 * The first half of an update: every member trusts the CAs of the certificates to come. Pulumi makes the certificates
 * afterwards. Returns what the trust bundle will hold in the end; undefined if a preview cannot know it.
 */
export async function widen(update: Update): Promise<Trust | undefined> {
  // Members without TLS are not restarted in this half, so their requests can wait for the next, which knows the last config.
  const restartsFirst = hasTlsMembers((await update.look()).observation);
  if (restartsFirst && (await update.reviewRequests(DESTRUCTIVE)).ends) return undefined;
  if (restartsFirst) await update.do(shareWorkload);
  if (restartsFirst) await operate(update, ORDER.data);
  await operate(update, ORDER.joining);
  await update.do(sweepProbes);
  await restoreBundle(update);
  if (restartsFirst) await operate(update, ORDER.members);
  const settled = await update.do(learnCas, update.request.spec);
  await update.do(checkApplications, settled);
  await update.do(renewExpired, "before certificates");
  const [found] = await Promise.all([
    update.do(findDistrust, { wanted: settled, phase: "before certificates" }),
    update.do(mentionOldCa, settled),
  ]);
  const before = await update.look();
  // The trust bundle of a repair has no expired CAs.
  const known = found?.repair ? { pem: found.repair.bundle } : withUnknown(before.bundle, found);
  // What members and leaves may still need is kept. A cluster without TLS needs nothing of an older bundle.
  const bundle = hasTlsMembers(before.observation) ? mergeTrust(known, settled) : settled;
  if (bundle) await update.do(setBundle, bundle);
  // Unusable leaves come first: a member that restarts now could not connect to any other.
  if (found?.blocked !== undefined) return settled;
  if (found?.repair) {
    await update.do(restoreHeld);
    await update.do(repairTrust, found.repair);
  }
  await update.do(mendCaFiles);
  await update.do(addUsersFirst);
  if (settled && bundle) await walkOntoBundle(update, bundle, settled);
  return settled;
}

/**
 * The second half: every member serves its certificates and runs the template of the spec, and CAs that nobody needs
 * any more are dropped. `settled`: what the trust bundle will hold in the end.
 */
export async function settle(update: Update, settled: Trust | undefined, renewed = false): Promise<void> {
  await update.do(sweepProbes);
  const isNew = (await withCaFiles(update, () => update.do(syncLeaves, settled))) || renewed;
  if (!(await hasWorkload(update, settled)) || (await update.reviewRequests(EVERY_REQUEST)).ends) return;
  await update.do(shareWorkload);
  await update.do(restoreHeld);
  await operate(update, ORDER.data);
  // A new cluster whose restore was called off begins again.
  if (!(await hasWorkload(update, settled))) return;
  await operate(update, ORDER.joining);
  await restoreBundle(update);
  await operate(update, ORDER.members);
  await update.do(checkApplications, settled);
  await update.do(renewExpired, "after certificates");
  const last = await makeLeavesUsable(update);
  await mendTrust(update, settled ?? last);
  await operate(update, ORDER.beforeRestarts);
  const kept = await keptTrust(update, settled);
  const drops = kept !== undefined && beyond((await update.look()).bundle, kept).length > 0;
  // Members move to the Secrets of the spec as long as both CAs are trusted.
  const moves = drops && (await walkOntoSecrets(update));
  if (update.request.spec.tls) {
    await handOver(update, settled, moves || (await mustServe(update, { isNew, drops })));
    if (kept) await update.do(setBundle, kept);
  }
  await walkToSpec(update, drops);
  await operate(update, ORDER.afterRestarts);
}

/** Applications read their new files, and members serve their new certificates: in this order if the CA changes. */
async function handOver(update: Update, settled: Trust | undefined, hasNewLeaves: boolean): Promise<void> {
  const pauses = await staysHeld(update);
  const releases = !pauses && isHeld((await update.look()).observation);
  const isRenewed = pauses && (await update.do(renewHeld));
  if (!releases && (hasNewLeaves || isRenewed)) await update.do(serveLeaves);
  await update.do(syncCaFiles);
  await update.do(restartApplications, settled);
  // cert-manager may have renewed a certificate while its application restarted.
  if (pauses && (await update.do(syncCaFiles))) await update.do(restartApplications, settled);
  if (!releases) return;
  await update.do(releaseServer);
  await update.do(serveLeaves);
  await update.do(syncCaFiles);
}

/** Before both halves on hosts: there is one member on each host, with the right data. `prepare`: gives hosts their files. */
export async function gather(update: Update, prepare: () => Promise<void>): Promise<void> {
  if ((await update.reviewRequests(DESTRUCTIVE)).ends) return;
  await prepare();
  await operate(update, [...ORDER.data, ...ORDER.hosts]);
}

async function operate(update: Update, operations: Operation[]): Promise<void> {
  for (const operation of operations.filter((each) => appliesTo(update.cluster, each))) {
    const work = await operation.due(update);
    if (work === undefined) continue;
    if (operation.risksData) await saveFirst(update);
    await update.do(operation, work);
  }
}

/** False if Pulumi creates the workload after this half. */
async function hasWorkload(update: Update, settled: Trust | undefined): Promise<boolean> {
  if (!(await update.look()).observation.workload) await update.do(prepareFirst, settled);
  return (await update.look()).observation.workload !== undefined;
}
