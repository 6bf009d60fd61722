import { appliesTo, hasTlsMembers, type Operation, type Update } from "../action";
import { prepareNewCluster } from "../operations/create";
import { DEFRAGMENT, defragment, disarm } from "../operations/defragment";
import { grow } from "../operations/grow";
import { join } from "../operations/join";
import { leave } from "../operations/leave";
import { joinOldCluster, removeOld } from "../operations/migrate";
import { move } from "../operations/move";
import { addPeerServices, dropPeerServices } from "../operations/peers";
import { addUsersBeforeRestarts } from "../operations/qualify";
import { removeAccess } from "../operations/remove-access";
import { REPLACE, replace } from "../operations/replace";
import { resize, scaleBack } from "../operations/resize";
import { RECOVER, RESTORE, restore } from "../operations/restore";
import { revive, reviveLearner } from "../operations/revive";
import { takeSafetySnapshot } from "../operations/snapshot";
import { DESTRUCTIVE, EVERY_REQUEST, type RequestRule } from "../requests";
import { isFailing } from "../restarts";
import {
  awaitNewCertificates,
  copyOldServerCert,
  deleteTestCertificates,
  discoverCas,
  ensureTrust,
  findBrokenTrust,
  isTrustIntact,
  keepsOldServerCert,
  keptTrust,
  mountsSpecSecrets,
  mustAwaitNewCertificates,
  noteCertificates,
  reissueCertificates,
  renewExpired,
  renewForRemoval,
  renewOldServerCert,
  repairCaFiles,
  repairTrust,
  restartApplications,
  restoreBundle,
  restoreOldServerCert,
  restoreRevocations,
  retireCertificates,
  revokeCertificates,
  rollToConfig,
  rollToNewSecrets,
  rollToTrustBundle,
  servesOldServerCert,
  setBundle,
  switchServerCert,
  syncCaFiles,
  warnOfOldCa,
  withCaFiles,
  withMissingCas,
} from "../tls";
import { casNotIn, mergeTrust, type Trust } from "../x509";
import { shareFieldOwnership } from "./field-managers";

/*
 * The order of an update, which is the same for `pulumi preview`, `pulumi up` and GitOps. An update has two halves, and
 * Pulumi writes the Certificates between them. A phase with nothing to do adds no steps.
 */

type Judge = (finalCas: Trust) => Promise<void>;

/**
 * The first half: makes members trust the new CA before it signs anything. Returns the CAs that members trust once the
 * whole update is done, or undefined if a preview cannot know them. `judge` gets them before any member does, unless
 * this is a repair.
 */
export async function beforeCertificates(update: Update, judge?: Judge): Promise<Trust | undefined> {
  await update.do(restoreRevocations);
  await update.do(retireCertificates);
  // This half restarts only members that use TLS. Without TLS, one-time requests (such as a restore) can wait for the
  // second half, which knows the previous config.
  if (hasTlsMembers((await update.look()).observation)) {
    if ((await update.reviewRequests(DESTRUCTIVE)).ends) return undefined;
    await update.do(removeAccess, { moment: "first", previous: update.request.previousOfFirstHalf });
    await update.do(shareFieldOwnership);
    await runDueOperations(update, [restore]);
    await bringMembersUp(update);
  } else await runDueOperations(update, [joinOldCluster]);
  return trustNewCa(update, judge);
}

/**
 * The second half: brings the members to the spec. `renewed` says whether any certificate that does not come from
 * cert-manager has changed.
 */
export async function afterCertificates(update: Update, finalCas: Trust | undefined, renewed = false): Promise<void> {
  await update.do(removeAccess, { moment: "first" });
  const hasNewCertificates = (await issueCertificates(update, finalCas)) || renewed;
  if ((await prepareData(update, finalCas)) === "stop") return;
  await bringMembersUp(update);
  await update.check("CAs known", finalCas);
  await prepareRestarts(update, finalCas);
  await update.check("before restarts", finalCas);

  const keptCas = await keptTrust(update, finalCas);
  const { observation, bundle } = await update.look();
  const dropsOldCa = keptCas !== undefined && casNotIn(bundle, keptCas).length > 0;
  // A new certificate source uses different Secrets, and members must mount them while they still trust both CAs.
  const needsNewSecrets = dropsOldCa && !mountsSpecSecrets(observation);
  if (needsNewSecrets) await rollToNewSecrets(update);
  if (update.request.spec.tls)
    await switchCertificates(
      update,
      finalCas,
      needsNewSecrets || (await mustAwaitNewCertificates(update, { isNew: hasNewCertificates, drops: dropsOldCa })),
    );
  await update.do(removeAccess, { moment: "after moves" });
  await update.do(revokeCertificates);
  await dropOldCa(update, keptCas);
  await rollToConfig(update, dropsOldCa);
  // Resize after the restarts, so that new members start on the same template as the rest. A new member may reuse an
  // old, smaller PVC, so `grow` runs after `resize`.
  await runDueOperations(update, [disarm, resize, move, grow, removeOld, addPeerServices]);
}

/** Adds and removes hosts. This precedes both halves, because the new certificates omit the names of departing hosts. */
export function reconcileHosts(update: Update): Promise<void> {
  return runDueOperations(update, [restore, leave, reviveLearner, replace, join]);
}

/**
 * Prepares a new cluster, and restores data if that is requested. Returns `stop` if Pulumi has yet to create the workload, or if a
 * declined request ends the update.
 */
async function prepareData(update: Update, finalCas: Trust | undefined): Promise<"go on" | "stop"> {
  await update.do(restoreRevocations);
  if (!(await hasWorkload(update, finalCas)) || (await update.reviewRequests(EVERY_REQUEST)).ends) return "stop";
  await update.do(shareFieldOwnership);
  await update.do(restoreOldServerCert);
  await runDueOperations(update, [restore]);
  // Check again: if the restore into a new cluster was cancelled, that cluster starts over.
  return (await hasWorkload(update, finalCas)) ? "go on" : "stop";
}

/** Brings back the members that are down, because no other member may restart until then. */
async function bringMembersUp(update: Update): Promise<void> {
  await runDueOperations(update, [joinOldCluster]);
  await restoreBundle(update);
  // A new template cannot fix a full disk, so grow volumes first. `prepareRestarts` handles rejected certificates.
  if ((await update.look()).observation.pods.some(isFailing)) await runDueOperations(update, [grow]);
  if ((await revive.due(update)) && (await isTrustIntact(update))) await runDueOperations(update, [grow, revive]);
  await runDueOperations(update, [scaleBack, reviveLearner, replace, dropPeerServices]);
}

/** Adds the CAs of the new certificates to the trust bundle, then restarts the members, which read it only at startup. */
async function trustNewCa(update: Update, judge: Judge | undefined): Promise<Trust | undefined> {
  await update.do(deleteTestCertificates);
  await restoreBundle(update);
  const finalCas = await update.do(discoverCas, update.request.spec);
  await update.check("CAs known", finalCas);
  await update.do(renewExpired, "before certificates");
  const [brokenTrust] = await Promise.all([
    update.do(findBrokenTrust, { wanted: finalCas, phase: "before certificates" }),
    update.do(warnOfOldCa, finalCas),
  ]);
  // If members already reject each other, the new CA has signed, and the repair must not wait.
  if (!brokenTrust?.repair) await update.check("before trusting CAs", finalCas);
  if (!brokenTrust && finalCas) await judge?.(finalCas);
  const before = await update.look();
  // Prefer the repair's trust bundle, which leaves out expired CAs.
  const known = brokenTrust?.repair ? { pem: brokenTrust.repair.bundle } : withMissingCas(before.bundle, brokenTrust);
  // Keep the old CAs if members use TLS. Otherwise any existing bundle is a leftover, and its CAs are not needed.
  const bundle = hasTlsMembers(before.observation) ? mergeTrust(known, finalCas) : finalCas;
  if (bundle) await update.do(setBundle, bundle);
  // Unusable certificates must be reissued first: a member that restarted now could not connect to its peers.
  if (brokenTrust?.blocked !== undefined) {
    if (brokenTrust.repair?.relays && !servesOldServerCert(before.observation)) await update.do(copyOldServerCert);
    return finalCas;
  }
  if (brokenTrust?.repair) {
    await update.do(restoreOldServerCert);
    await update.do(repairTrust, { ...brokenTrust.repair, coming: bundle?.coming });
  }
  await update.do(repairCaFiles);
  await update.do(addUsersBeforeRestarts);
  if (finalCas && bundle) await rollToTrustBundle(update, bundle, finalCas);
  return finalCas;
}

/** Has cert-manager issue the certificates that are due, and waits for them. Returns whether any certificate is new. */
async function issueCertificates(update: Update, finalCas: Trust | undefined): Promise<boolean | undefined> {
  await update.do(deleteTestCertificates);
  return withCaFiles(update, async () => {
    const areNew = await update.do(reissueCertificates, finalCas);
    await update.do(noteCertificates);
    return areNew;
  });
}

/** Fixes whatever would fail the health check: expired or untrusted certificates, a full disk, and the NOSPACE alarm. */
async function prepareRestarts(update: Update, finalCas: Trust | undefined): Promise<void> {
  await update.do(renewExpired, "after certificates");
  const lastCas = await renewForRemoval(update);
  await ensureTrust(update, finalCas ?? lastCas);
  await runDueOperations(update, [grow, revive, defragment]);
}

/**
 * Waits for members to serve their new certificates, and restarts applications. In a CA rotation the applications
 * restart first, so that they trust the new CA before the server certificate changes.
 */
async function switchCertificates(update: Update, finalCas: Trust | undefined, areNew: boolean): Promise<void> {
  const isPaused = await keepsOldServerCert(update);
  const switchesServer = !isPaused && servesOldServerCert((await update.look()).observation);
  const isRenewed = isPaused && (await update.do(renewOldServerCert));
  if (!switchesServer && (areNew || isRenewed)) await update.do(awaitNewCertificates);
  await update.do(syncCaFiles);
  await update.do(restartApplications, finalCas);
  // cert-manager may have renewed a certificate while its application restarted.
  if (isPaused && (await update.do(syncCaFiles))) await update.do(restartApplications, finalCas);
  if (!switchesServer) return;
  await update.do(switchServerCert);
  await update.do(awaitNewCertificates);
  await update.do(syncCaFiles);
}

/** Removes the old CA from the trust bundle. Members stop trusting it in the next rolling restart. */
async function dropOldCa(update: Update, keptCas: Trust | undefined): Promise<void> {
  if (update.request.spec.tls && keptCas) await update.do(setBundle, keptCas);
}

async function runDueOperations(update: Update, operations: Operation[]): Promise<void> {
  for (const operation of operations.filter((each) => appliesTo(update.cluster, each))) {
    const work = await operation.due(update);
    if (work === undefined) continue;
    if (operation.risksData) await takeSafetySnapshot(update);
    await update.do(operation, work);
  }
}

/** Prepares a new cluster if there is no workload. Returns false if Pulumi creates the workload after this half. */
async function hasWorkload(update: Update, finalCas: Trust | undefined): Promise<boolean> {
  if ((await update.look()).observation.workload) return true;
  await update.do(revokeCertificates);
  await update.do(prepareNewCluster, finalCas);
  return (await update.look()).observation.workload !== undefined;
}

/** The one-time requests, in the order in which they are reviewed. */
export const REQUEST_RULES: RequestRule[] = [RESTORE, RECOVER, REPLACE, DEFRAGMENT];
