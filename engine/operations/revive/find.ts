import { isDeepStrictEqual } from "node:util";
import { type EtcdSpec, memberName, minorOf, versionInTag, withoutToken } from "../../../config";
import { PLAIN, peerScheme, stageOf, TEMPLATE_HASH, TRUST_REVISION } from "../../../manifests";
import { hasTlsMembers, type Update } from "../../action";
import { lastingProblem, type Observation, readReplacement } from "../../cluster";
import { hasNoData, keepsVolume, waitsForCertificate, waitsForConfigMap } from "../../data";
import type { RollingRestart } from "../../plan";
import type { LivePod } from "../../ports";
import {
  hashOf,
  hasImage,
  imageOf,
  isDown,
  isFailing,
  isStuck,
  mayGoBack,
  memberStates,
  offeredDefaults,
  planVersions,
  type Rendering,
  readVersions,
  silenceProblem,
  versionProblems,
} from "../../restarts";
import { revisionOf, type Trust } from "../../x509";
import { type CutOff, findCutOff } from "./cut-off";

/** The repair of members that fail, or cannot reach each other, on a template that differs from the config. */
export interface Revival {
  rolling: RollingRestart;
  rendering: Rendering;
  hash: string;
  /** Whether the workload does not have this template yet. */
  isNew: boolean;
  failing: LivePod[];
  cutOff: CutOff | undefined;
  /** The ordinals of members for which Kubernetes creates no pod. */
  absent: number[];
  /** The members that must keep their pods. */
  spared: string[];
}

export async function findRevival(update: Update): Promise<Revival | undefined> {
  const { observation, hasOtherData, bundle } = await update.look();
  const { cluster, workload, pods } = observation;
  const { spec } = cluster;
  if (!workload?.replicas || hasOtherData || 2 * pods.filter(hasNoData).length >= spec.replicas) return undefined;
  const isWhole = pods.length >= spec.replicas && pods.every(({ ready }) => ready);
  if (isWhole && !update.review.ledger.cutOff) return undefined;
  const rendering = renderingFor(update, observation, bundle);
  const forPeers = withPeerFlags(rendering, update.request.spec);
  const revival = forPeers && (await revivalWith(update, observation, forPeers));
  return revival?.cutOff ? revival : revivalWith(update, observation, rendering);
}

/**
 * Applies the `tls` keys that decide whether members accept each other and that need no new certificate. `tls.peer` may
 * need one, so it is only ever removed here. Returns undefined if these keys are unchanged.
 */
function withPeerFlags(rendering: Rendering, { tls: wanted }: EtcdSpec): Rendering | undefined {
  if (!rendering.tls || !wanted) return undefined;
  const { peer, minVersion, cipherSuites, ...others } = rendering.tls;
  const flags = { peer: wanted.peer && peer, minVersion: wanted.minVersion, cipherSuites: wanted.cipherSuites };
  if (isDeepStrictEqual(flags, { peer, minVersion, cipherSuites })) return undefined;
  const current = Object.entries(flags).filter(([, value]) => value !== undefined);
  return { ...rendering, tls: { ...others, ...Object.fromEntries(current) } };
}

async function revivalWith(
  update: Update,
  observation: Observation,
  rendering: Rendering,
): Promise<Revival | undefined> {
  const { cluster, pods } = observation;
  const { spec } = cluster;
  const workload = observation.workload!;
  const to = stageOf(workload.templateAnnotations) ?? PLAIN;
  const hash = hashOf(rendering, to);
  if (hash === undefined) return undefined;
  const isNew = workload.templateAnnotations[TEMPLATE_HASH] !== hash;
  const spared = await sparedMembers(update, observation);
  const outdated = memberStates(spec, observation).filter(({ templateHash }) => templateHash !== hash);
  const candidates = outdated.map(({ name }) => name).filter((name) => !spared.includes(name));
  const failing = pods.filter((pod) => isFailing(pod) && candidates.includes(pod.name)).reverse();
  const absent = isNew ? await absentMembers(observation, candidates) : [];
  const cutOff = await findCutOff(update, candidates);
  const revival: Revival = {
    rolling: { reason: "repair", number: 1, of: 1, to },
    rendering,
    hash,
    isNew,
    failing,
    cutOff,
    absent,
    spared,
  };
  if (!cutOff && (failing.length + absent.length === 0 || canWaitForTurn(observation, revival))) return undefined;
  if ((await waitsForConfigMap(cluster, pods)) || (await waitsForCertificate(cluster, pods))) return undefined;
  return (await mayRunVersion(update, observation)) ? revival : undefined;
}

/**
 * The config with the TLS settings of the current template. That is compatible with every member, even during a TLS
 * change, and needs no peer URL update, for which there may be no quorum.
 */
export function renderingFor({ request }: Update, observation: Observation, bundle?: Trust): Rendering {
  const { cluster, workload, liveTls } = observation;
  // A template from YAML that was rendered without a lock file has no trust revision.
  const ofBundle = workload?.declared && bundle ? revisionOf(bundle) : undefined;
  const trustRevision = workload?.templateAnnotations[TRUST_REVISION] ?? ofBundle;
  return {
    spec: cluster.spec,
    owner: request.owner,
    offered: offeredDefaults(observation),
    ...(liveTls && { tls: liveTls }),
    ...(trustRevision && { trustRevision }),
  };
}

async function sparedMembers({ review }: Update, { cluster, workload, pods }: Observation): Promise<string[]> {
  const replaced = [review.due.replace, readReplacement(workload!).replacing?.token];
  const kept = await Promise.all(pods.map((pod) => keepsVolume(cluster, pod)));
  return [
    ...replaced.flatMap((token) => (token === undefined ? [] : withoutToken(token))),
    ...pods.filter((pod, index) => hasNoData(pod) || !kept[index]).map(({ name }) => name),
  ];
}

/** A pod that was deleted a moment ago does not count. */
async function absentMembers({ cluster, workload, pods }: Observation, candidates: string[]): Promise<number[]> {
  const wanted = [...Array(workload!.replicas).keys()].filter((each) =>
    candidates.includes(memberName(cluster.spec, each)),
  );
  const lacking = (current: LivePod[]): number[] | undefined => {
    const found = wanted.filter((ordinal) => ![...pods, ...current].some((pod) => pod.ordinal === ordinal));
    return found.length > 0 ? found : undefined;
  };
  if (!cluster.platform.recreatesMembers || !lacking([])) return [];
  return (await lastingProblem(cluster.ports.clock, async () => lacking(await cluster.pods()))) ?? [];
}

/**
 * A rolling restart starts with a single member that is down. It also updates the peer URL, and removes TLS that may be
 * the cause.
 */
function canWaitForTurn(observation: Observation, { failing: [pod], rolling }: Revival): boolean {
  const { spec } = observation.cluster;
  if (!pod || observation.pods.filter(({ ready }) => ready).length < spec.replicas - 1) return false;
  const changesScheme = peerScheme(stageOf(pod.annotations) ?? PLAIN) !== peerScheme(rolling.to);
  return changesScheme || (!spec.tls && hasTlsMembers(observation));
}

/** A repair skips the extra steps of an etcd version change, so the config's version must not need any. */
export async function mayRunVersion(
  { request: { spec }, previous }: Update,
  observation: Observation,
): Promise<boolean> {
  const { cluster, workload, pods } = observation;
  const live = await readVersions(cluster, pods);
  const tagged = versionInTag(imageOf(workload));
  // A version is put in the template only after the cluster has been prepared for it.
  const isPrepared = hasImage(observation, spec.image) || (!!tagged && minorOf(tagged) === minorOf(spec.version));
  if (live.members.length > 0)
    return (
      versionProblems(cluster.spec, live).length === 0 && planVersions(cluster.spec, live, true).before.length === 0
    );
  if (isPrepared || mayGoBack(observation, spec) || pods.some(({ exit }) => exit === "older-than-cluster")) return true;
  return silenceProblem(spec, live, previous?.version).length === 0;
}

/** The members that a revival restarts, in order. Members that are still voting come last. */
export function plannedRestarts({ failing, cutOff }: Revival): LivePod[] {
  const { leaderless = [], rejoined = [] } = cutOff ?? {};
  const stuck = restartOrder(failing);
  return [...new Set([...stuck.filter(isDown), ...leaderless, ...stuck, ...rejoined])];
}

/** Members whose etcd is down come first, then members whose etcd serves but whose sidecar fails. */
export function restartOrder(pods: LivePod[]): LivePod[] {
  return pods.filter(isStuck).sort((a, b) => Number(!b.running) - Number(!a.running) || b.ordinal - a.ordinal);
}
