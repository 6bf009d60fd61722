import { randomUUID } from "node:crypto";
import { CLIENT_PORT, mostData, restoreJobName } from "../../../config";
import { renderTrialJob, SNAPSHOT_FOR, TRIAL_HOST, type TrialSource } from "../../../manifests";
import { CALL_DEADLINE_MS, FatalError, type KubeCluster, ROOT } from "../../cluster";
import type { MemberAddress } from "../../ports";
import { TemporaryCa } from "../../x509";
import { awaitJob, type Exit, failureOf, isRunning, lastExit, podsOfJob, readJob, removeJob } from "../snapshot";

/** etcd itself has rejected the data. Any other failure of a trial says nothing about it. */
export class UnusableData extends FatalError {}

/** An etcd that runs on a copy of the data, and takes the update for root. */
export interface Trial {
  address: MemberAddress;
  /** As the data was found. */
  revision: bigint;
}

/**
 * Restores data beside the members, starts the etcd of the cluster's spec on it, and lets `visit` use that. `into`: the
 * empty PersistentVolumeClaim that keeps the result.
 */
export async function withTrial<T>(
  cluster: KubeCluster,
  task: { from: TrialSource; into?: string },
  visit: (trial: Trial) => Promise<T>,
): Promise<T> {
  const name = restoreJobName(cluster.spec);
  await removeJob(cluster, name);
  try {
    return await visit(await start(cluster, name, task));
  } finally {
    await removeJob(cluster, name);
  }
}

async function start(cluster: KubeCluster, name: string, task: { from: TrialSource; into?: string }): Promise<Trial> {
  const { ports, spec } = cluster;
  const id = randomUUID();
  const ca = await TemporaryCa.create(name, ports.clock.now());
  const privateKey = { algorithm: "ECDSA", size: 256, encoding: "PKCS8", rotationPolicy: "Always" } as const;
  const root = await ca.issue({ commonName: ROOT, dnsNames: [], ipAddresses: [], privateKey });
  const look = async (): Promise<{ done: Trial } | string> => {
    const job = await readJob(cluster, name);
    if (!job) await ports.kube.apply(renderTrialJob(spec, { ...task, id, clientCa: ca.certificate }));
    const pods = (await podsOfJob(cluster, name)).filter(({ metadata }) => metadata.annotations?.[SNAPSHOT_FOR] === id);
    const exit = lastExit(pods);
    if (exit) throw errorOf(exit, spec.version);
    const failure = job && failureOf(job);
    if (failure !== undefined) throw new FatalError(`the trial restore has failed: ${failure}`);
    const running = pods.find(isRunning);
    if (!running) return "its etcd has not started. If the database is large, raise etcd:rollout.stepTimeout";
    const pod = { namespace: spec.namespace, pod: running.metadata.name, host: TRIAL_HOST };
    // The API server vouches for the pod at the other end.
    const caBundle = await ports.etcd.servedCertificate(pod, CLIENT_PORT, undefined, CALL_DEADLINE_MS);
    const address: MemberAddress = { ...pod, scheme: "https", credentials: { caBundle, ...root } };
    const { revision } = await ports.etcd.storage(address, CALL_DEADLINE_MS);
    return { done: { address, revision } };
  };
  return awaitJob(cluster, name, "the trial restore", look, mostData(spec));
}

/** Failures of the surroundings. */
const NOT_THE_DATA =
  /no space left|quota exceeded|permission denied|read-only file system|out of memory|cannot allocate/;

function errorOf({ container, code, reason }: Exit, version: string): FatalError {
  if (container === "fetch") return new FatalError(`${reason}. Check the name and the place of the snapshot`);
  // From 126 on, the program was killed or never ran.
  if (code >= 126 || NOT_THE_DATA.test(reason)) return new FatalError(`the trial restore has failed: ${reason}`);
  if (container === "etcd") {
    const advice = "Data of a newer minor release needs that release in etcd:version";
    return new UnusableData(`etcd ${version} does not start on this data (${reason}). ${advice}`);
  }
  if (reason.includes("expected sha256")) return new UnusableData("the snapshot is damaged: its checksum is wrong");
  if (reason.includes("missing hash"))
    return new UnusableData("the file has no checksum: it is cut off, or was not made by `etcdctl snapshot save`");
  return new UnusableData(`the data is missing or damaged (${reason})`);
}

/** The revision of the data on a volume; undefined if etcd cannot use that data. */
export async function revisionOn(cluster: KubeCluster, from: TrialSource): Promise<bigint | undefined> {
  try {
    return await withTrial(cluster, { from }, async ({ revision }) => revision);
  } catch (error) {
    if (error instanceof UnusableData) return undefined;
    throw error;
  }
}
