import type { Alias } from "../../config";
import {
  PLAIN,
  type Stage,
  stageOf,
  TEMPLATE_HASH,
  TRUST_BUNDLE_KEY,
  TRUST_REVISION,
  trustRevision,
} from "../../manifests";
import {
  type Cluster,
  hasKubernetes,
  isOnKubernetes,
  lastingProblem,
  type Observation,
  readRevisions,
  signerOf,
  startedBundle,
} from "../cluster";
import { lostMember } from "../data";
import { NO_SPACE, readHealth } from "../members";
import type { RollingRestart } from "../plan";
import { type LivePod, type SecretMaterial, tolerate } from "../ports";
import { hashOf, isDown, offeredDefaults, type Rendering, sameStage } from "../restarts";
import { certificatesOf, chainFault, chainsTo, refusedCas, unionOfKnown, withoutExpired } from "../x509";
import { expiredMounts, isRenewed, mountedSecrets } from "./expired-mounts";
import type { awaitReissued } from "./reissued";

/**
 * Members that do not trust the certificates in their own Secrets. This happens if the issuer's CA is renewed with a
 * new key and the certificates are then renewed, with no update in between. Such members keep using their open
 * connections, but a restarted member cannot connect, so the health check cannot pass. The repair restarts only these
 * members, with a trust bundle that has both CAs.
 */
export interface Repair {
  /** Names of the members to restart, by ordinal. */
  members: string[];
  /** Whether members reject each other. Writes then pause until a majority has restarted. */
  pauses: boolean;
  /**
   * The new trust bundle (PEM): the unexpired CAs in the current bundle, and the CAs of the current and next
   * certificates.
   */
  bundle: string;
}

/**
 * The result of `findRepair`. `blocked` says why certificates must be reissued before any member restarts. `unknown`
 * has CAs (PEM) that the trust bundle lacks: members trust each other and serve certificates from these CAs, but nobody
 * else can connect to them until the bundle has them.
 */
export type Finding =
  | { repair: Repair; blocked?: undefined; unknown?: undefined }
  | { blocked: string; repair?: Repair; unknown?: undefined }
  | { unknown: string; blocked?: undefined; repair?: undefined }
  | undefined;

/** The certificates that members present, which the other members must trust. */
const SHOWN: Alias[] = ["peer", "server"];

/**
 * Finds members that do not trust the certificates in their Secrets. Almost everything is read from Kubernetes, because
 * such members may reject every client; only the final check queries the members. `wanted` has the CAs of the next
 * certificates (PEM), if known. `awaitSecret` waits for a deleted Secret to come back, which would take too long in a
 * preview.
 */
export async function findRepair(
  observation: Observation,
  wanted: string | undefined,
  awaitSecret?: typeof awaitReissued,
): Promise<Finding> {
  const { cluster, liveTls } = observation;
  const lost = lostMember(observation.pods, cluster.spec.replicas);
  const pods = observation.pods.filter((pod) => speaksTls(stageOf(pod.annotations)) && pod.name !== lost);
  if (!observation.workload || !liveTls || pods.length === 0) return undefined;
  const [data, mounted] = await Promise.all([readRevisions(cluster), mountedLeaves(observation, awaitSecret)]);
  const leaves: Leaves = new Map(
    liveTls.certificates.map(({ alias, secretName }) => [alias, mounted.get(secretName)?.material]),
  );
  const shown = [...mounted.values()];
  const known =
    unionOfKnown(data?.[TRUST_BUNDLE_KEY], wanted, ...shown.map(({ material }) => signerOf(material))) ?? "";
  const now = cluster.ports.clock.now();
  // Members do not accept a CA certificate that has expired, even if the CA was renewed with the same key.
  const mountedCas = data?.[TRUST_BUNDLE_KEY] ?? signerOf(leaves.get("peer"));
  const trustOf = (pod: LivePod) =>
    withoutExpired(startedBundle(data, pod.annotations) ?? trustWithoutRevision(pod, mountedCas, shown), now);
  const started = new Map(pods.map((pod) => [pod.name, trustOf(pod)]));
  const bundle = unionOfKnown(withoutExpired(known, now)) ?? known;
  const unusable = SHOWN.flatMap((alias) => unusableBecause(leaves, alias, known, now));
  if (unusable[0] !== undefined) {
    // The reissued certificates will come from the `wanted` CAs.
    const members = pods.filter(({ name }) => !wanted || refusedCas(wanted, started.get(name), now).length > 0);
    return { blocked: unusable[0], ...(members.length > 0 && { repair: repairOf(members, true, bundle) }) };
  }
  const refusing = pods.filter(({ name }) => !trustsAll(started.get(name), shown));
  if (refusing.length === 0) return undefined;
  const peers = shown.filter(({ alias }) => alias === "peer");
  // Applying YAML with a new CA removes the bundle that members loaded. If they reject the new client certificate, that
  // shows that the bundle lacked the new CA.
  const isReplacedByYaml = observation.workload.declared !== undefined && !observation.members;
  const refusesPeers = refusing.some(({ name, annotations }) => {
    const trust = started.get(name);
    const refuses = trust === undefined ? isReplacedByYaml : !trustsAll(trust, peers);
    return stageOf(annotations)?.peer === "tls" && refuses;
  });
  // With one member lost, restarting any other member briefly loses the quorum.
  const pauses = refusesPeers || lost !== undefined;
  if (!refusesPeers && (await readHealth(cluster.trusting(bundle), lost, [NO_SPACE])).isHealthy)
    return unknownSigners(shown, unionOfKnown(data?.[TRUST_BUNDLE_KEY], wanted));
  return { repair: repairOf(refusing, pauses, bundle) };
}

/**
 * Whether members on this stage verify peer or client certificates. Members on `plain` and `bridge` do not, so they
 * need no repair.
 */
function speaksTls(stage: Stage | undefined): boolean {
  return stage?.peer === "tls" || stage?.client === "tls";
}

/**
 * Pods from YAML without a lock file record no revision, and trust whatever `ca.crt` held when they started. That is
 * known only if the CAs of all current certificates are older than the pod.
 */
function trustWithoutRevision(pod: LivePod, mounted: string | undefined, shown: Shown[]): string | undefined {
  if (pod.annotations[TRUST_REVISION] !== undefined || mounted === undefined) return undefined;
  const older = certificatesOf(mounted).filter(({ validFrom }) => Date.parse(validFrom) <= (pod.createdAt ?? 0));
  return trustsAll(older.join(""), shown) ? older.join("") : undefined;
}

function repairOf(pods: LivePod[], pauses: boolean, bundle: string): Repair {
  return { members: pods.map(({ name }) => name), pauses: pauses && pods.length > 0, bundle };
}

type Leaves = Map<Alias, SecretMaterial | undefined>;

/** A certificate that a member or client presents. */
interface Shown {
  alias: Alias;
  material: SecretMaterial | undefined;
}

/** The certificates that members mount, by Secret. Members on an older template may mount different Secrets. */
async function mountedLeaves(
  observation: Observation,
  awaitSecret: typeof awaitReissued | undefined,
): Promise<Map<string, Shown>> {
  const { cluster } = observation;
  const leaves = new Map<string, Shown>();
  const aliases = await mountedSecrets(observation);
  const mounted = [...aliases];
  const found = await Promise.all(mounted.map(([name, alias]) => readLeaf(cluster, name, alias, awaitSecret)));
  for (const [index, [secretName, alias]] of mounted.entries())
    leaves.set(secretName, { alias, material: found[index] });
  // The update replaces expired certificates before it restarts a member.
  const expired = hasKubernetes(observation) ? await expiredMounts(observation, aliases) : [];
  for (const { alias, secretName, ready } of expired) if (ready) leaves.set(secretName, { alias, material: ready });
  return leaves;
}

/** If somebody has just deleted the Secret, cert-manager writes it again within seconds, with the same CA as before. */
async function readLeaf(
  cluster: Cluster,
  secretName: string,
  alias: Alias,
  awaitSecret: typeof awaitReissued | undefined,
): Promise<SecretMaterial | undefined> {
  let material = await cluster.secret(secretName);
  if (material || !isOnKubernetes(cluster) || !(await isRenewed(cluster, secretName, alias))) return material;
  await awaitSecret?.(cluster, secretName, alias);
  await lastingProblem(cluster.ports.clock, async () => {
    material = await cluster.secret(secretName);
    return material ? undefined : "missing";
  });
  return material;
}

/** This happens if a previous issuer's CA was renewed with a new key, and that issuer is not in the config any more. */
function unknownSigners(shown: Shown[], known: string | undefined): Finding {
  const strange = shown.filter((leaf) => !trustsAll(known, [leaf]));
  const unknown = unionOfKnown(...strange.map(({ material }) => signerOf(material)));
  return unknown === undefined ? undefined : { unknown };
}

function unusableBecause(leaves: Leaves, alias: Alias, bundle: string, now: number): string[] {
  if (!leaves.has(alias)) return [];
  const material = leaves.get(alias);
  const [leaf] = certificatesOf(material?.certificate ?? "");
  if (!material || !leaf) return [`the ${alias} certificate's Secret is gone`];
  if (Date.parse(leaf.validTo) < now) return [`the ${alias} certificate expired on ${leaf.validTo}`];
  if (!chainsTo(material.certificate, bundle)) return [`the CA of the ${alias} certificate is not known`];
  // A certificate can outlive its CA.
  const fault = chainFault(material.certificate, bundle, { now, purposes: [] });
  return fault ? [`the ${alias} certificate is refused: ${fault.why}`] : [];
}

/** A missing certificate says nothing about trust. */
function trustsAll(bundle: string | undefined, leaves: Shown[]): boolean {
  return leaves.every(({ material }) => !material || (bundle !== undefined && chainsTo(material.certificate, bundle)));
}

/** Renders the members as they run, with the repair's trust bundle. */
export function repairRendering(owner: string, observation: Observation, { bundle }: Repair): Rendering {
  const { cluster, liveTls } = observation;
  const offered = offeredDefaults(observation);
  return { spec: cluster.spec, owner, offered, trustRevision: trustRevision(bundle), ...(liveTls && { tls: liveTls }) };
}

/** The stage of the workload's template. */
export function currentStage({ workload }: Observation): Stage {
  return stageOf(workload?.templateAnnotations) ?? PLAIN;
}

/**
 * The stage of the members to restart, which the repair keeps. Another stage would need other peer URLs, and there may
 * be no member that can register them. During a rolling restart, the template may already be on another stage.
 */
export function repairStage(observation: Observation, { members }: Repair): Stage {
  const pod = observation.pods.find(({ name }) => members.includes(name));
  return stageOf(pod?.annotations) ?? currentStage(observation);
}

export function repairRestart(observation: Observation, repair: Repair): RollingRestart {
  return { reason: "repair", number: 1, of: 1, to: repairStage(observation, repair) };
}

/**
 * Members that are down and whose settings differ from the repair's. They restart even if they already have its CAs,
 * because an earlier repair may have given them a config with which they cannot start.
 */
export function downWithOtherSettings(owner: string, observation: Observation, repair: Repair): string[] {
  const stage = repairStage(observation, repair);
  const hash = hashOf(repairRendering(owner, observation, repair), stage);
  const isOnStage = ({ annotations }: LivePod): boolean => sameStage(stageOf(annotations) ?? PLAIN, stage);
  return observation.pods
    .filter((pod) => isDown(pod) && isOnStage(pod) && pod.annotations[TEMPLATE_HASH] !== hash)
    .map(({ name }) => name);
}

/** The order of the restarts: members that are down first, then from the highest ordinal down, the leader last. */
export async function repairOrder({ cluster, pods }: Observation, names: string[]): Promise<string[]> {
  const left = pods.filter(({ name }) => names.includes(name));
  const turns = await Promise.all(
    left.map(async (pod) => {
      // A process that has just started may be part of the quorum before its pod is ready.
      if (!pod.ready || pod.terminating) return pod.running ? 0 : -1;
      return (await cluster.publicStatus(pod).catch(tolerate("no-answer")))?.leads ? 2 : 1;
    }),
  );
  const turnOf = new Map(left.map(({ name }, index) => [name, turns[index]!]));
  return [...left]
    .sort((a, b) => turnOf.get(a.name)! - turnOf.get(b.name)! || b.ordinal - a.ordinal)
    .map(({ name }) => name);
}

export function majorityOf(replicas: number): number {
  return Math.floor(replicas / 2) + 1;
}
