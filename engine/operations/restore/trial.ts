import { CLIENT_PORT, type EtcdSpec, keyName, restoreJobName } from "../../../config";
import { TRIAL_HOST, type TrialSource } from "../../../manifests";
import { CALL_DEADLINE_MS, type Cluster, FatalError, ROOT } from "../../cluster";
import type { MemberAddress } from "../../ports";
import { TemporaryCa } from "../../x509";
import type { Exit } from "../snapshot";
import type { Process, RestoreTarget, Trial, TrialTask } from "./target";

/** etcd itself has rejected the data. Other failures of a test restore say nothing about the data. */
export class UnusableData extends FatalError {
  constructor(message: string) {
    super("ETCD_RESTORE_FAILED", message);
  }
}

export function notStarted(): string {
  return `its etcd has not started. If the database is large, raise ${keyName("rollout.stepTimeout")}`;
}

/** Restores the data alongside the members, starts the spec's etcd on it, and passes that instance to `visit`. */
export async function withTrial<T>(
  site: RestoreTarget,
  cluster: Cluster,
  task: TrialTask,
  visit: (trial: Trial) => Promise<T>,
): Promise<T> {
  await site.endTrial(cluster);
  try {
    return await visit(await site.startTrial(cluster, task));
  } finally {
    await site.endTrial(cluster);
  }
}

/** The only client certificate that a test restore's etcd accepts, and its CA, in PEM. */
interface TrialClient {
  ca: string;
  root: { certificate: string; key: string };
}

export async function trialClient({ ports, spec }: Cluster): Promise<TrialClient> {
  const ca = await TemporaryCa.create(restoreJobName(spec), ports.clock.now());
  const privateKey = { algorithm: "ECDSA", size: 256, encoding: "PKCS8", rotationPolicy: "Always" } as const;
  return { ca: ca.certificate, root: await ca.issue({ commonName: ROOT, dnsNames: [], ipAddresses: [], privateKey }) };
}

export async function meetTrial({ ports, spec }: Cluster, process: Process, { root }: TrialClient): Promise<Trial> {
  const pod = { namespace: spec.namespace, ...process, host: TRIAL_HOST };
  // The served certificate can be trusted, because the API server or the SSH host key authenticates the other end.
  const caBundle = await ports.etcd.servedCertificate(pod, CLIENT_PORT, undefined, CALL_DEADLINE_MS);
  const address: MemberAddress = { ...pod, scheme: "https", credentials: { caBundle, ...root } };
  const { revision } = await ports.etcd.storage(address, CALL_DEADLINE_MS);
  return { address, revision };
}

export function errorOf({ container, cause, reason }: Exit, { version, hosts, storage }: EtcdSpec): FatalError {
  const space =
    cause === "no-space" && !hosts ? `. The data must fit into ${keyName("storage.size")} (${storage.size})` : "";
  if (container === "fetch")
    return new FatalError("ETCD_RESTORE_FAILED", `${reason}. Check the snapshot's name and location${space}`);
  if (cause === "no-space" || cause === "surroundings")
    return new FatalError("ETCD_RESTORE_FAILED", `the test restore has failed: ${reason}${space}`);
  if (container === "etcd") {
    const advice = `Data of a newer minor release needs that release in ${keyName("version")}`;
    return new UnusableData(`etcd ${version} does not start on this data (${reason}). ${advice}`);
  }
  if (cause === "wrong-checksum") return new UnusableData("the snapshot is damaged: its checksum is wrong");
  if (cause === "no-checksum")
    return new UnusableData("the file has no checksum: it is truncated, or was not created by `etcdctl snapshot save`");
  return new UnusableData(`the data is missing or damaged (${reason})`);
}

/** The revision of the data on a volume; undefined if etcd cannot use that data. */
export async function revisionOn(
  site: RestoreTarget,
  cluster: Cluster,
  from: TrialSource,
): Promise<bigint | undefined> {
  try {
    return await withTrial(site, cluster, { from }, async ({ revision }) => revision);
  } catch (error) {
    if (error instanceof UnusableData) return undefined;
    throw error;
  }
}
