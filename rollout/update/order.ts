import { applicationOf, classify, type EtcdSpec } from "../../config";
import {
  FOREIGN_TEMPLATE,
  finalStage,
  type MemberTls,
  PLAIN,
  stageOf,
  TEMPLATE_HASH,
  TRUST_REVISION,
} from "../../manifests";
import { canUsePlaceholders, movedSecrets } from "../certificates";
import { type Observation, startedBundles } from "../cluster";
import { planMaintenance } from "../maintenance";
import type { LivePod } from "../ports";
import { currentStage, type Finding } from "../repair";
import { DESTRUCTIVE, EVERY_REQUEST } from "../requests";
import { planSize } from "../size";
import { type Plan, planWalk, type Rendering, restarts, sameStage } from "../walk";
import { beyond, mergeTrust, refusedCas, revisionOf, type Trust } from "../x509";
import type { Actions, State, UpdateRequest } from "./actions";
import { admitsAlready, admittingBoth } from "./admission";
import { lastLeaves } from "./last-leaves";

/**
 * The first half of an update: every member trusts the CAs of the certificates to come. Pulumi makes the certificates
 * afterwards. Returns what the trust bundle will hold in the end; undefined if a preview cannot know it.
 */
export async function widen(act: Actions): Promise<Trust | undefined> {
  // Members without TLS are not restarted in this half, so their requests can wait for the next, which knows the last config.
  const restartsFirst = hasTlsMembers((await act.look()).observation);
  if (restartsFirst && (await act.reviewRequests(DESTRUCTIVE)).ends) return undefined;
  if (restartsFirst) await act.restoreData();
  await act.joinOld();
  await act.deleteProbes();
  await restoreBundle(act);
  // No other member may restart while one is down.
  if (restartsFirst) await act.replaceMember();
  const settled = await act.learnCas(act.request.spec);
  await act.renewMounts("before certificates");
  const found = await act.findRepair(settled);
  const before = await act.look();
  // The trust bundle of a repair has no expired CAs.
  const known = found?.repair ? { pem: found.repair.bundle } : withUnknown(before.bundle, found);
  // What members and leaves may still need is kept. A cluster without TLS needs nothing of an older bundle.
  const bundle = hasTlsMembers(before.observation) ? mergeTrust(known, settled) : settled;
  if (bundle) await act.writeBundle(bundle);
  // Unusable leaves come first: a member that restarts now could not connect to any other.
  if (found?.blocked !== undefined) return settled;
  if (found?.repair) await act.repair(found.repair);
  if (settled && bundle) await walkOntoBundle(act, bundle, settled);
  return settled;
}

/** The trust bundle with the CAs that it lacks: otherwise no member could be asked. */
function withUnknown(bundle: Trust | undefined, found: Finding): Trust | undefined {
  return found?.unknown === undefined ? bundle : mergeTrust(bundle, { pem: found.unknown });
}

/**
 * Writes the trust bundle again if somebody has deleted it. Without it, no member can start, and the update would not
 * know what the members trust.
 */
export async function restoreBundle(act: Actions): Promise<void> {
  const { bundle, lacksBundle } = await act.look();
  if (bundle && lacksBundle) await act.writeBundle(bundle);
}

/**
 * Members read the trust bundle when they start. They stay on their stage. Members that trust the CAs already are not
 * restarted, unless they have to mount other Secrets before the CA of their certificates is dropped.
 */
async function walkOntoBundle(act: Actions, bundle: Trust, settled: Trust): Promise<void> {
  const { observation } = await act.look();
  if (!hasTlsMembers(observation)) return;
  const { owner } = act.request;
  const { spec } = observation.cluster;
  const mounts = await mountsFor(observation, bundle);
  const mustMove = beyond(bundle, settled).length > 0 && mounts.asWanted && !mountsWanted(observation);
  if (!mustMove && admitsAlready(observation) && (await trustsAlready(observation, bundle, settled))) return;
  const tls = mounts.tls && admittingBoth(mounts.tls, spec);
  const rendering = { spec, owner, trustRevision: revisionOf(bundle), ...(tls && { tls }) };
  const plan = planWalk(observation, rendering, currentStage(observation), { label: "widen" });
  if (plan.steps.length > 0 && mounts.change) await act.writePlaceholders();
  await walkEarly(act, plan, rendering);
}

/**
 * The second half: every member serves its certificates and runs the template of the spec, and CAs that nobody needs
 * any more are dropped. `settled`: what the trust bundle will hold in the end.
 */
export async function settle(act: Actions, settled: Trust | undefined, renewed = false): Promise<void> {
  const { spec } = act.request;
  await act.deleteProbes();
  const issued = await act.syncLeaves(settled);
  if (!(await hasWorkload(act, settled))) return;
  const { ends, due } = await act.reviewRequests(EVERY_REQUEST);
  if (ends) return;
  await act.restoreData();
  // A new cluster whose restore was called off begins again.
  if (!(await hasWorkload(act, settled))) return;
  await act.joinOld();
  await restoreBundle(act);
  await act.replaceMember();
  await act.renewMounts("after certificates");
  const last = await makeLeavesUsable(act);
  const found = await act.findRepair(settled ?? last);
  if (found?.repair && found.blocked === undefined) {
    await act.writeBundle({ ...(await act.look()).bundle, pem: found.repair.bundle });
    await act.repair(found.repair);
  } else if (found?.unknown !== undefined) await act.writeBundle(withUnknown((await act.look()).bundle, found)!);
  // A full disk may be the reason why members are not healthy.
  await act.growVolumes();
  if (due.defragment !== undefined) await maintain(act, due.defragment);
  const state = await act.look();
  const dropped = settled ? beyond(state.bundle, settled) : [];
  // Members that could not mount the Secrets of the spec earlier do so now, as long as both CAs are trusted.
  const moves = dropped.length > 0 && !mountsWanted(state.observation);
  if (moves) {
    const rendering = renderingOf({ ...act.request, spec: state.observation.cluster.spec }, state);
    await walkEarly(act, planWalk(state.observation, rendering, finalStage(spec), { label: "move" }), rendering);
  }
  const isNew = issued || renewed;
  if (moves || (await mustServe(act, state.observation, { isNew, drops: dropped.length > 0 })))
    await act.awaitServing();
  if (spec.tls && settled) await act.writeBundle(settled);
  await walkToSpec(act, dropped.length > 0 ? { label: "settle" } : {});
  await changeSize(act);
  await act.moveVolumes();
  // A new member may have found a smaller claim that was left.
  await act.growVolumes();
  await act.removeOld();
}

/** False if Pulumi creates the workload after this half. */
async function hasWorkload(act: Actions, settled: Trust | undefined): Promise<boolean> {
  if (!(await act.look()).observation.workload) await act.prepareFirst(settled);
  return (await act.look()).observation.workload !== undefined;
}

/** Before any restart: while the alarm NOSPACE is raised, no member is restarted. */
async function maintain(act: Actions, token: string): Promise<void> {
  const plan = await planMaintenance((await act.look()).observation, act.request.spec, token);
  if (plan) await act.maintain(plan);
}

/**
 * While TLS is being removed, members need leaf certificates that the others accept, until they have been restarted
 * without TLS. Returns the CAs of these certificates if they had to be reissued.
 */
async function makeLeavesUsable(act: Actions): Promise<Trust | undefined> {
  const { observation, bundle } = await act.look();
  const last = await lastLeaves(observation, act.previous, bundle?.pem);
  if (!last) return undefined;
  // The issuer may have another CA now.
  const wide = mergeTrust(bundle, last.ca ? { pem: last.ca.certificate } : await act.learnCas(last.spec))!;
  await act.writeBundle(wide);
  await act.issueLastLeaves(last, wide);
  return wide;
}

/**
 * Restarts members before the last walk, with the etcd release that they run. After a reverted upgrade that is not the release
 * of the spec: the cluster has to be prepared for it before the first restart.
 */
async function walkEarly(act: Actions, plan: Plan, rendering: Rendering): Promise<void> {
  await saveData(act, plan);
  if (plan.steps.length > 0 && rendering.spec.version === act.request.spec.version) await act.prepareVersion(plan);
  await act.walk(plan, rendering);
}

async function walkToSpec(act: Actions, options: { label?: string }): Promise<void> {
  const { plan, rendering } = planFinal(act.request, await act.look(), options);
  if (options.label !== undefined || changesTlsOrVersion(act)) await saveData(act, plan);
  const left = await act.prepareVersion(plan);
  await act.walk(plan, rendering, true);
  await act.settleVersion(left);
}

/** Takes a snapshot before the first restart, if the config asks for it. */
async function saveData(act: Actions, plan: Plan): Promise<void> {
  if (act.request.spec.backup?.before && restarts(plan)) await act.takeSnapshot();
}

/** Apart from changes of the trusted CAs, which come first. */
function changesTlsOrVersion({ previous, request: { spec } }: Actions): boolean {
  const { kind } = classify(previous, spec);
  return ["add", "remove", "reissue", "rotate"].includes(kind) || previous?.version !== spec.version;
}

/** New members start on the template that the others have by now. */
async function changeSize(act: Actions): Promise<void> {
  const { spec, owner } = act.request;
  const state = await act.look();
  const plan = planSize(state.observation, spec);
  if (plan.steps.length === 0) return;
  const rendering = renderingOf({ spec, owner }, state);
  await act.resize(plan, { ...rendering, spec: { ...rendering.spec, replicas: spec.replicas } });
}

/** What is left to do until every member runs the template of the spec. */
export function planFinal(
  request: UpdateRequest,
  state: State,
  options: { label?: string } = {},
): { plan: Plan; rendering: Rendering } {
  const rendering = renderingOf(request, state);
  return { rendering, plan: planWalk(state.observation, rendering, finalStage(request.spec), options) };
}

/** Renders the present number of members: it changes after the last walk. */
export function renderingOf({ spec: wanted, owner }: UpdateRequest, { observation, bundle }: State): Rendering {
  const spec = withSize(wanted, observation);
  const tls = spec.tls ?? observation.liveTls;
  return { spec, owner, ...(tls && { tls }), ...(bundle && { trustRevision: revisionOf(bundle) }) };
}

/** The spec with the present number of members, and the volumes that Kubernetes does not change in the workload. */
export function withSize(spec: EtcdSpec, { cluster }: Pick<Observation, "cluster">): EtcdSpec {
  const { replicas, storage } = cluster.spec;
  const { size, className } = spec.storage;
  const isSame = replicas === spec.replicas && storage.size === size && storage.className === className;
  return isSame ? spec : { ...spec, replicas, storage };
}

/**
 * Whether to wait until members serve new certificates. Certificates that cert-manager renewed by itself need no wait,
 * unless their old CA is about to be dropped.
 */
async function mustServe(
  act: Actions,
  observation: Observation,
  { isNew, drops }: { isNew: boolean; drops: boolean },
): Promise<boolean> {
  const { spec } = act.request;
  if (!spec.tls || !hasTlsMembers(observation)) return false;
  const operation = classify(act.previous, spec);
  // If a change that adds TLS was interrupted and continues with another issuer, some members serve certificates of the
  // first issuer.
  if (operation.kind === "add") return drops;
  const reissues =
    ["reissue", "scale"].includes(operation.kind) && operation.aliases.some((alias) => !applicationOf(alias));
  if (isNew || operation.kind === "rotate" || reissues) return true;
  return drops && !(await act.isServing());
}

/** Whether any member has TLS material, or would have it if it was recreated. */
export function hasTlsMembers({ workload, pods }: Pick<Observation, "workload" | "pods">): boolean {
  if (!workload) return false;
  return [workload.templateAnnotations, ...pods.map((pod) => pod.annotations)].some(hasMaterial);
}

interface Mounts {
  /** TLS settings for the walk: as members run, but with the Secrets of the spec if they can be mounted now. */
  tls?: MemberTls | undefined;
  /** Whether members mount other Secrets afterwards. */
  change: boolean;
  /** Whether these are the Secrets of the spec. */
  asWanted: boolean;
}

/** `bundle`: what members will be started with, as far as it is known. */
async function mountsFor(observation: Observation, { pem = "" }: Trust): Promise<Mounts> {
  const { liveTls } = observation;
  const { spec } = observation.cluster;
  const moved = new Map(movedSecrets(observation).map(({ alias, secretName }) => [alias, secretName]));
  const change = moved.size > 0 && !spec.hosts && (await canUsePlaceholders(observation, pem));
  const certificates = liveTls?.certificates.map(({ alias, secretName }) => ({
    alias,
    secretName: (change && moved.get(alias)) || secretName,
  }));
  const tls = liveTls && certificates ? { ...liveTls, certificates } : spec.tls;
  return { tls, change, asWanted: change || moved.size === 0 };
}

/** Whether every member mounts the Secrets of the spec. Which Secrets a pod mounts follows from its template. */
function mountsWanted(observation: Observation): boolean {
  const { workload, pods } = observation;
  const hash = workload?.templateAnnotations[TEMPLATE_HASH];
  return movedSecrets(observation).length === 0 && pods.every((pod) => pod.annotations[TEMPLATE_HASH] === hash);
}

/**
 * Whether every member with TLS material accepts the certificates of all CAs of the bundle, and would if it was
 * recreated. Members without TLS material read the bundle when the walk that adds TLS restarts them.
 */
async function trustsAlready(observation: Observation, bundle: Trust, settled: Trust): Promise<boolean> {
  const { cluster, workload, pods } = observation;
  // These members read their certificates from other files. They must read the new ones before these are replaced.
  if (pods.some(isForeign)) return false;
  const started = [workload?.templateAnnotations ?? {}, ...pods.map((pod) => pod.annotations)].filter(hasMaterial);
  const revisions = [bundle, settled].map(revisionOf);
  if (started.every((annotations) => revisions.includes(annotations[TRUST_REVISION] ?? ""))) return true;
  // A CA that was renewed with the same key has another certificate, but members that trust the old one accept its
  // leaves.
  if (bundle.coming) return bundle.coming.keepsKey;
  const now = cluster.ports.clock.now();
  const trusted = await startedBundles(cluster, observation);
  return trusted.every((each) => refusedCas(bundle.pem ?? "", each, now).length === 0);
}

/** Whether somebody else has set the member up, on a host. */
function isForeign({ annotations }: LivePod): boolean {
  return annotations[TEMPLATE_HASH] === FOREIGN_TEMPLATE;
}

function hasMaterial(annotations: LivePod["annotations"]): boolean {
  const stage = stageOf(annotations);
  return stage !== undefined && !sameStage(stage, PLAIN);
}
