import { classify, type EtcdSpec } from "../../config";
import { trustRevision } from "../../manifests";
import { hasTlsMembers, type UpdateRequest } from "../action";
import { Cluster, early, FatalError, type KubeCluster, type UpdateRecord } from "../cluster";
import { removeAccess } from "../operations/remove-access";
import type { KubePorts } from "../ports";
import { awaitAddedPodObjects } from "../scheduling";
import { assertGivenSecrets, hasEndingAnchor, type LeafRequest, sourceOf, toleratedOutages } from "../sources";
import { restoreBundle } from "../tls";
import { noteStaleTokens } from "../users";
import { casNotIn, type Trust } from "../x509";
import { checkAtStart } from "./checks/run";
import { type Execution, execute } from "./execution";
import { planAhead, runAfterFailedCreation } from "./failed-creation";
import { type Findings, withLockouts, withPlan } from "./findings";
import { findLosses, judgeLosses, repairs } from "./lockout";
import { beforeCertificates } from "./order";
import { Planner } from "./planner";
import { readAheadOfCertificates } from "./read-ahead";
import { relabelKeptObjects } from "./relabel";
import { planTokens } from "./tokens";

export interface TrustRequest extends UpdateRequest {
  /** The spec of the last update; absent if the cluster is new. */
  previous?: EtcdSpec;
  /** From the preview right before the update. */
  staleTokens?: string[] | undefined;
}

export interface TrustPreview extends Findings {
  /** The steps, as text. */
  plan: string[];
  /** The final trust bundle (PEM); absent if the preview cannot know it. */
  finalCas?: string;
  /** Whether a CA has to be added to the trust bundle, or members have to be restarted to trust it. */
  unfinished: boolean;
  /** The workloads whose auth tokens these steps invalidate; absent if there are none. */
  staleTokens?: string[];
  /** Whether the cluster never formed and will be recreated. */
  startsOver?: true;
  /** Whether an issuer is unavailable, in which case `finalCas` keeps every CA. */
  isProvisional?: true;
}

export interface TrustOutcome extends UpdateRecord {
  /** The current trust bundle (PEM): every CA that some member or certificate still needs. */
  caBundle: string;
  revision: string;
  /** The final trust bundle (PEM), for when no certificate from the old CA is in use any more. */
  finalCas: string;
}

/** Previews adding CAs to the trust bundle, without changing anything. Throws `Refusal`. */
export async function previewTrust(ports: KubePorts, request: TrustRequest): Promise<TrustPreview> {
  const { spec } = request;
  const cluster = new Cluster(ports, spec);
  const begun = early(planAhead(ports, { ...request, isFirstHalf: true }, request.previous));
  const outages = early(toleratedOutages(cluster));
  await checkAtStart("before first half", { cluster, previous: request.previous });
  const { planner, attempt } = await begun;
  const { previous } = planner;
  const { bundle } = await planner.live();
  await planner.check("first half begins");
  const finalCas = await beforeCertificates(planner);
  const [losses, { lockout, work }] = await Promise.all([
    findLosses(planner, finalCas),
    planTokens(planner),
    planner.check("first half planned"),
  ]);
  const lockouts = await judgeLosses(planner, losses);
  const { findings } = planner;
  const isKnown = finalCas !== undefined && finalCas.coming === undefined;
  // The second half also begins by removing access, and does not depend on the issuer's answer.
  const removals = planner.partsOf(removeAccess).flatMap(({ steps = [] }) => steps);
  const changes =
    findings.steps.some((step) => step.kind !== "ask-issuer" && !removals.includes(step)) || attempt !== undefined;
  const isProvisional = (await outages).length > 0;
  return {
    ...withPlan(findings),
    ...withLockouts(lockout ? { lockouts: [lockout] } : {}, lockouts),
    ...(work.hit.length > 0 && { staleTokens: work.hit }),
    ...(isKnown && { finalCas: finalCas.pem! }),
    ...(isProvisional && { isProvisional }),
    ...((await repairs(planner)) && { isRepair: true }),
    ...(attempt && { startsOver: true }),
    unfinished: changes || (finalCas === undefined && (await willIssue(cluster, { previous, finalCas: bundle?.pem }))),
  };
}

/**
 * Whether an issuer with an unknown CA will issue certificates in this update, so that the update must discover its CA
 * first. The same applies if the trusted CA expires soon. The check for a renewed intermediate does not count: it uses
 * a separate test certificate, and is allowed to fail.
 */
async function willIssue(cluster: KubeCluster, request: LeafRequest): Promise<boolean> {
  const steps = await sourceOf(cluster.spec).preview(cluster, request);
  return steps.some(({ kind }) => kind !== "ask-chain") || hasEndingAnchor(cluster, request.finalCas ?? "");
}

/**
 * Adds the CAs of the spec's certificates to the trust bundle, and restarts the members that need to load it. A new CA
 * must not issue any certificate before that.
 */
export function extendTrust(ports: KubePorts, request: TrustRequest): Promise<TrustOutcome> {
  const run = (execution: Execution): Promise<TrustOutcome> => runFirstHalf(execution, request);
  return execute(ports, request, request.previous, (execution) => runAfterFailedCreation(execution, false, run));
}

async function runFirstHalf(execution: Execution, request: TrustRequest): Promise<TrustOutcome> {
  const { cluster, journal } = execution;
  readAheadOfCertificates(cluster);
  await awaitAddedPodObjects(cluster, false);
  await assertGivenSecrets(cluster as KubeCluster, request.previous);
  await relabelKeptObjects(execution);
  await noteStaleTokens(cluster as KubeCluster, request.staleTokens);
  const finalCas = (await beforeCertificates(execution, (found) => refuseUnforeseen(execution, found)))!.pem!;
  // Somebody may have deleted the trust bundle in the meantime.
  await restoreBundle(execution);
  const caBundle = (await execution.look()).bundle?.pem;
  if (caBundle === undefined)
    throw new FatalError(
      "ETCD_CHANGED_EXTERNALLY",
      `the trust bundle of ${request.spec.name} was deleted during the update. Run the update again, which recreates it`,
    );
  return { caBundle, revision: trustRevision(caBundle), finalCas, ...journal.record() };
}

/** An issuer such as Vault shows a new CA only when it signs, so the preview could not tell who loses access. */
async function refuseUnforeseen(execution: Execution, found: Trust): Promise<void> {
  const { cluster, request, previous } = execution;
  const { issuer, issuerRef, pauseCAChange } = request.spec.tls!;
  const { observation, bundle } = await execution.look();
  if (issuer || !issuerRef || pauseCAChange || !hasTlsMembers(observation)) return;
  if (casNotIn(found, bundle).length === 0 || classify(previous, request.spec).issuerChanged) return;
  const judge = async (): Promise<unknown> => {
    const planner = new Planner(cluster, { ...request, isFirstHalf: true }, previous);
    const losses = await findLosses(planner, found);
    // `previous` may be older than the last update, and the preview has judged all other changes.
    return judgeLosses(
      planner,
      losses.filter(({ cause }) => cause.kind === "ca" || cause.kind === "secret/members"),
    );
  };
  await cluster.retry("the clients to be read", judge);
}
