import { certificateOf, type EtcdSpec, keyName, memberHost, type Scheme, same } from "../../config";
import { annotated } from "../../construct/appliers";
import { firstLock, forLock, type Lock, withBootstrap, workloadOf } from "../../construct/lock";
import { LockFileError } from "../../construct/lock-file";
import { outputsOf, trustOf } from "../../construct/objects";
import {
  CALL_DEADLINE_MS,
  finalWorkload,
  type KubeCluster,
  type LivePod,
  type LiveWorkload,
  markVolumes,
  tolerate,
} from "../../engine";
import { closedBootstrap, type KubeObject, stageOf, TEMPLATE_HASH } from "../../manifests";
import type { UpdateRecord } from "./record";

/**
 * Builds the first lock of a running cluster from the config that it was rendered from. If TLS was added or removed by
 * applying YAML, the lock gets the template that matches the members' registered peer URLs, and the update continues
 * from there.
 */
export async function adopt(
  cluster: KubeCluster,
  workload: LiveWorkload,
  { lock: path, ca }: { lock: string; ca?: string | undefined },
): Promise<UpdateRecord | LockFileError> {
  const { spec } = cluster;
  const refusal = (why: string, fix: string): LockFileError =>
    new LockFileError(path, `cannot be written, because ${why}`, fix);
  const [pods, bootstrap] = await Promise.all([cluster.pods(), cluster.platform.members.bootstrap!(spec)]);
  const stages = pods.map(({ annotations }) => stageOf(annotations)?.peer);
  if (stages.includes("bridge"))
    return refusal("the members are between two stages of --walk", "Apply the remaining stages first");
  const registered = await registeredScheme(cluster, pods);
  if (!spec.tls && (registered === "https" || stages.includes("tls")))
    return refusal(
      "members still use TLS",
      `Put ${keyName("tls")} back as it was, run this again, and remove TLS with the next update`,
    );
  const { tls: _, ...plain } = spec;
  const first = { ...firstLock(spec, trustOf(spec, ca)), serial: 1 };
  const lock = bootstrap ? withBootstrap(first, bootstrap) : first;
  const plainWorkload = finalWorkload(plain, undefined);
  const isKnown =
    runs(workloadOf(lock), workload, pods) || (registered === "https" && runs(plainWorkload, workload, pods));
  if (!isKnown || workload.replicas !== spec.replicas)
    return refusal(
      "the cluster was not rendered from this config",
      "Set the config, including ca, as it was when you last applied it. Run this again, and make your changes afterwards",
    );
  const isTooEarly = spec.tls && (registered ? registered === "http" : stages.includes("plain"));
  return isTooEarly ? { lock: withoutTls(lock, plain, plainWorkload), finished: plain } : { lock, finished: spec };
}

/** Whether the live workload or one of its pods has the template of this object. */
export function runs({ spec }: KubeObject, workload: LiveWorkload, pods: LivePod[]): boolean {
  const hash = (spec as { template: KubeObject }).template.metadata.annotations?.[TEMPLATE_HASH];
  return [workload.templateAnnotations, ...pods.map((pod) => pod.annotations)].some(
    (each) => each[TEMPLATE_HASH] === hash,
  );
}

/** The certificates stay, and so does the annotation that names them, because some pods may have TLS already. */
function withoutTls(lock: Lock, plain: EtcdSpec, plainWorkload: KubeObject): Lock {
  const previous = workloadOf(lock);
  const workload = forLock(annotated(plainWorkload, previous.metadata.annotations ?? {}));
  return {
    ...lock,
    outputs: outputsOf(plain),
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

/** Whether all members have data, but not all are ready, and no update has seen them, as after a restore by hand. */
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
