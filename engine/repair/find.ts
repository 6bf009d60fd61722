import { type Alias, certificateOf, heldSecretName, same } from "../../config";
import { type MemberTls, stageOf, TRUST_BUNDLE_KEY, TRUST_REVISION } from "../../manifests";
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
import type { LivePod, SecretMaterial } from "../ports";
import {
  certificatesOf,
  chainFault,
  chainsTo,
  isAccepted,
  refusedCas,
  type Trust,
  unionOfKnown,
  withoutExpired,
} from "../x509";
import { diallingWithTls, speaksTls } from "./bridged";
import { expiredMounts, isRenewed, mountedSecrets } from "./expired-mounts";
import type { awaitReissued } from "./reissued";
import { canServePeers, findUnfit, fitPeerOf, type Unfit, withServerAsPeer, withSpecSecrets } from "./unfit";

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
  /** In a preview: a CA that the bundle will also have. */
  coming?: Trust["coming"];
  /** The TLS settings to restart with, if members must mount other Secrets. */
  tls?: MemberTls;
  /** Whether one member first becomes a relay between the others; see `relayMounts`. */
  relays?: boolean;
  /** The member that an interrupted repair has already made the relay. */
  relay?: string | undefined;
  /** Set if the cause is an unfit certificate rather than missing trust. */
  cause?: string;
  /** See `Unfit`. */
  refusesClients?: boolean;
}

/**
 * The result of `findRepair`. `blocked` says why certificates must be reissued before any member restarts. `unknown`
 * has CAs (PEM) that the trust bundle lacks: members trust each other and serve certificates from these CAs, but nobody
 * else can connect to them until the bundle has them.
 */
export type Finding =
  | { repair: Repair; blocked?: undefined; unknown?: undefined }
  | { blocked: string; isUnfit?: true; repair?: Repair; unknown?: undefined }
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
  const dialling = diallingWithTls(observation).filter(({ name }) => name !== lost);
  if (!observation.workload || !liveTls || pods.length + dialling.length === 0) return undefined;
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
  const peers = shown.filter(({ alias }) => alias === "peer");
  const bridged = dialling.filter((pod) => trustOf(pod) !== undefined && !trustsAll(trustOf(pod), peers));
  if (pods.length + bridged.length === 0) return undefined;
  const started = new Map(pods.map((pod) => [pod.name, trustOf(pod)]));
  const bundle = unionOfKnown(withoutExpired(known, now)) ?? known;
  const unusable = SHOWN.flatMap((alias) => unusableBecause(leaves, alias, known, now));
  // The reissued certificates will come from the `wanted` CAs.
  const behind = pods.filter(({ name }) => !wanted || refusedCas(wanted, started.get(name), now).length > 0);
  if (unusable[0] !== undefined)
    return { blocked: unusable[0], ...(behind.length > 0 && { repair: repairOf(behind, true, bundle) }) };
  const trusted = pods.map(({ name }) => started.get(name) ?? "");
  const unfit = await findUnfit(observation, mounted);
  if (unfit) return unfitFinding(observation, unfit, { behind, trusted, bundle });
  const refusing = pods.filter(({ name }) => !trustsAll(started.get(name), shown));
  if (refusing.length + bridged.length === 0) return undefined;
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
  if (bridged.length > 0) return { repair: repairOf([...new Set([...refusing, ...bridged])], pauses, bundle) };
  if (!refusesPeers && (await readHealth(cluster.trusting(bundle), lost, [NO_SPACE])).isHealthy)
    return unknownSigners(shown, unionOfKnown(data?.[TRUST_BUNDLE_KEY], wanted));
  const relays = refusesPeers && refusing.length === pods.length && (await canRelay(observation, trusted));
  return { repair: { ...repairOf(refusing, pauses, bundle), ...(relays && { relays }) } };
}

/** The first half of the update keeps the old server certificate for this. */
async function canRelay(observation: Observation, trusted: string[]): Promise<boolean> {
  return hasKubernetes(observation) && canServePeers(observation, heldSecretName(observation.cluster.spec), trusted);
}

/**
 * If a new certificate in the same Secret is enough, no member restarts. Otherwise they restart with a fit certificate
 * from another Secret: the spec's if that is issued, or else the server's. `behind` do not trust the next certificates.
 */
async function unfitFinding(
  observation: Observation,
  unfit: Unfit,
  { behind, trusted, bundle }: { behind: LivePod[]; trusted: string[]; bundle: string },
): Promise<Finding> {
  const { cluster, liveTls, pods } = observation;
  const now = cluster.ports.clock.now();
  const final = withSpecSecrets(observation, unfit);
  const moves = !same(final, liveTls);
  const members = moves || behind.length > 0 ? pods : unfit.aliases.length === 0 ? unfit.pods : [];
  const { reason: cause, isolates, refusesClients } = unfit;
  // The server certificate is worth its additional restarts only if it avoids a pause.
  for (const tls of members.length > 0 ? [final, ...(isolates ? [] : [withServerAsPeer(liveTls!)])] : []) {
    const peer = await fitPeerOf(observation, tls);
    if (!peer || !isAccepted(peer.certificate, [bundle], now)) continue;
    const pauses = (isolates && 2 * unfit.pods.length > pods.length) || !isAccepted(peer.certificate, trusted, now);
    const [relay, ...more] = unfit.pods;
    const hasRelay =
      pauses && !isolates && more.length === 0 && relay?.ready && behind.length > 0 && !behind.includes(relay);
    const repair = { ...repairOf(hasRelay ? behind : members, pauses, bundle), tls, cause, refusesClients };
    return { repair: hasRelay ? { ...repair, relays: true, relay: relay.name } : repair };
  }
  const server = certificateOf(liveTls, "server")!.secretName;
  const relays = !moves && behind.length === pods.length && (await canServePeers(observation, server, trusted));
  const pauses = isolates || (behind.length > 0 && (!moves || unfit.aliases.includes("peer")));
  const coming = { ...repairOf(members, pauses, bundle), cause, relays, ...(moves && { tls: final }) };
  return { blocked: cause, isUnfit: true, ...(members.length > 0 && { repair: coming }) };
}

/**
 * Pods from YAML without a lock file record no revision, and trust whatever `ca.crt` held when they started. That is
 * known only if the CAs of all current certificates are older than the pod.
 */
function trustWithoutRevision(pod: LivePod, mounted: string | undefined, shown: Shown[]): string | undefined {
  if (pod.annotations[TRUST_REVISION] !== undefined || mounted === undefined) return undefined;
  const older = certificatesOf(mounted).filter(({ validFromDate }) => validFromDate.getTime() <= (pod.createdAt ?? 0));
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
  if (leaf.validToDate.getTime() < now) return [`the ${alias} certificate expired on ${leaf.validTo}`];
  if (!chainsTo(material.certificate, bundle)) return [`the CA of the ${alias} certificate is not known`];
  // A certificate can outlive its CA.
  const fault = chainFault(material.certificate, bundle, { now, purposes: [] });
  return fault ? [`the ${alias} certificate is refused: ${fault.why}`] : [];
}

/** A missing certificate says nothing about trust. */
function trustsAll(bundle: string | undefined, leaves: Shown[]): boolean {
  return leaves.every(({ material }) => !material || (bundle !== undefined && chainsTo(material.certificate, bundle)));
}
