import { certificateOf, keyName, memberHost, type Scheme, same } from "../../config";
import { annotated } from "../../construct/appliers";
import { firstLock, forLock, type Lock, lockIdOf, withBootstrap, workloadOf } from "../../construct/lock";
import { LockFileError } from "../../construct/lock-file";
import { type LockedSource, sourceConfig, wantedConfig, withDefaultVersion } from "../../construct/locked-cluster";
import { type FirstConfig, firstWorkload, outputsOf } from "../../construct/objects";
import { CALL_DEADLINE_MS, contains, deployedVersion, type KubeCluster, markVolumes } from "../../engine/driver";
import { type LivePod, type LiveWorkload, tolerate } from "../../engine/ports";
import { closedBootstrap, type KubeObject, labels, stageOf, TEMPLATE_HASH } from "../../manifests";
import { earlierRenderings } from "./earlier-configs";
import type { UpdateRecord } from "./record";
import { unlockedClaim } from "./retained-claim";

/**
 * Builds the first lock of a running cluster from the config that it was rendered from. If TLS was added or removed by
 * applying YAML, the lock gets the template that matches the members' registered peer URLs, and the update continues
 * from there.
 */
export async function adopt(
  found: KubeCluster,
  workload: LiveWorkload,
  given: LockedSource,
): Promise<UpdateRecord | LockFileError> {
  const refusal = (why: string, fix: string): LockFileError =>
    new LockFileError(given.lock, `cannot be written, because ${why}`, fix);
  const source = await asDeployed(found, workload, given);
  const cluster = found.withSpec(wantedConfig(source, undefined).spec);
  const [pods, bootstrap] = await Promise.all([cluster.pods(), cluster.platform.members.bootstrap!(cluster.spec)]);
  const stages = pods.map(({ annotations }) => stageOf(annotations)?.peer);
  if (stages.includes("bridge"))
    return refusal(
      "the members are halfway through a change of TLS",
      "Check out their lock file. If they have none, apply the remaining stages of that change first",
    );
  const registered = await registeredScheme(cluster, pods);
  if (!cluster.spec.tls && (registered === "https" || stages.includes("tls")))
    return refusal(
      "members still use TLS",
      `Put ${keyName("tls")} back as it was, run this again, and remove TLS with the next update`,
    );
  const isRun = (first: FirstConfig): boolean =>
    runs(firstWorkload(first), workload, pods) ||
    (registered === "https" && runs(firstWorkload(plainOf(first)), workload, pods));
  const first = earlierRenderings(source).find(isRun);
  const rendered = first && { ...firstLock(first), serial: 1 };
  if (!rendered || workload.replicas !== first.spec.replicas || !(await hasSameIssuers(cluster, rendered)))
    return refusal(
      "the cluster was not rendered from this config",
      "Set the config, including ca, as it was when you last applied it. Run this again, and make your changes afterwards",
    );
  const whole = { ...rendered, objects: [...rendered.objects, ...(await unlockedClaim(cluster))] };
  const lock = bootstrap ? withBootstrap(whole, bootstrap) : whole;
  const isTooEarly = first.spec.tls && (registered ? registered === "http" : stages.includes("plain"));
  const plain = plainOf(first);
  return isTooEarly ? { lock: withoutTls(lock, plain), finished: plain.spec } : { lock, finished: first.spec };
}

/** Takes the default version from the members, and keeps a Namespace that the YAML has had in the lock. */
async function asDeployed(cluster: KubeCluster, workload: LiveWorkload, source: LockedSource): Promise<LockedSource> {
  const { ports, spec } = cluster;
  const config = withDefaultVersion(source.config, await deployedVersion(ports, spec));
  const hasNamespace = await ports.kube
    .get("v1", "Namespace", undefined, spec.namespace)
    .then((live) => contains(live?.metadata.labels, labels(spec, "namespace")), tolerate("forbidden"));
  // YAML without a lock file also created the namespace of its chart by default.
  const isLikely =
    lockIdOf(workload.object) === undefined &&
    sourceConfig({ ...source, chartNamespace: undefined }, undefined).spec.createNamespace;
  return { ...source, config: (hasNamespace ?? isLikely) ? { ...config, createNamespace: true } : config };
}

function plainOf({ spec: { tls: _, ...spec }, hasPodDefaults }: FirstConfig): FirstConfig {
  return { spec, hasPodDefaults };
}

/** The template does not show the issuer. Applying another one at once would drop the CA that the members trust. */
async function hasSameIssuers(cluster: KubeCluster, { objects }: Lock): Promise<boolean> {
  const issuerOf = ({ spec }: KubeObject): string => (spec as { issuerRef: { name: string } }).issuerRef.name;
  const isSame = async (wanted: KubeObject): Promise<boolean> => {
    const live = await cluster.get(wanted.apiVersion, wanted.kind, wanted.metadata.name).catch(tolerate("not-found"));
    return !live || issuerOf(live) === issuerOf(wanted);
  };
  return (await Promise.all(objects.filter(({ kind }) => kind === "Certificate").map(isSame))).every(Boolean);
}

/** Whether the live workload or one of its pods has the template of this object. */
export function runs({ spec }: KubeObject, workload: LiveWorkload, pods: LivePod[]): boolean {
  const hash = (spec as { template: KubeObject }).template.metadata.annotations?.[TEMPLATE_HASH];
  return [workload.templateAnnotations, ...pods.map((pod) => pod.annotations)].some(
    (each) => each[TEMPLATE_HASH] === hash,
  );
}

/** The certificates stay, and so does the annotation that names them, because some pods may have TLS already. */
function withoutTls(lock: Lock, plain: FirstConfig): Lock {
  const previous = workloadOf(lock);
  const workload = forLock(annotated(firstWorkload(plain), previous.metadata.annotations ?? {}));
  return {
    ...lock,
    outputs: outputsOf(plain.spec),
    objects: lock.objects.map((each) => (each === previous ? workload : each)),
  };
}

/** Undefined if no member answers, or if the members are registered under both schemes. */
async function registeredScheme(cluster: KubeCluster, pods: LivePod[]): Promise<Scheme | undefined> {
  const { spec, ports } = cluster;
  const secretName = certificateOf(spec.tls, "peer")?.secretName;
  const peer = secretName === undefined ? undefined : await cluster.secret(secretName);
  const credentials = peer && { caBundle: peer.ca ?? peer.certificate, certificate: peer.certificate, key: peer.key };
  for (const { name, ordinal, annotations } of pods) {
    const scheme: Scheme = stageOf(annotations)?.peer === "tls" ? "https" : "http";
    const address = { namespace: spec.namespace, pod: name, host: memberHost(spec, ordinal), scheme, credentials };
    const urls = await ports.etcd.registeredUrls(address, CALL_DEADLINE_MS).catch(tolerate("no-answer"));
    if (urls?.length)
      return (["http", "https"] as const).find((each) => urls.every((url) => url.startsWith(`${each}:`)));
  }
  return undefined;
}

/**
 * Marks the volumes as a finished update does, because the repair after a CA's key changes does not restart a member on
 * an unmarked volume. A member has its data if it is serving, or if it runs although the bootstrap settings prevent a
 * start without data.
 */
export async function markVolumesWithData(cluster: KubeCluster): Promise<void> {
  if (await haveAllData(cluster)) await markVolumes(cluster);
}

/** Whether all members have data, but not all are ready, and no update has seen them, as after a recovery by hand. */
export async function hasUnmarkedData(cluster: KubeCluster): Promise<boolean> {
  return (await cluster.pods()).some(({ ready }) => !ready) && haveAllData(cluster);
}

async function haveAllData(cluster: KubeCluster): Promise<boolean> {
  const { spec } = cluster;
  const [pods, bootstrap] = await Promise.all([cluster.pods(), cluster.platform.members.bootstrap!(spec)]);
  const isClosed = same(bootstrap, closedBootstrap(spec));
  const hasData = async (pod: LivePod): Promise<boolean> =>
    pod.ready ||
    (isClosed && ((await cluster.publicStatus(pod).catch(tolerate("no-answer", "forbidden")))?.applied ?? 0) > 0);
  const found = await Promise.all(pods.map(hasData));
  return found.filter(Boolean).length === spec.replicas;
}
