import { certificateName, ownCertificates, ownIssuerOf } from "../../config";
import { CERT_MANAGER, renderIssuer, supportingObjectsOf } from "../../manifests";
import { readApplications } from "../applications";
import { unusedSecrets } from "../certificates";
import {
  assertPermissions,
  deletedObjects,
  lastBackup,
  readCertificateLifetimes,
  readPolicy,
  spreadNotes,
} from "../checks";
import {
  CALL_DEADLINE_MS,
  type Cluster,
  type HostsCluster,
  isOnKubernetes,
  type KubeCluster,
  observe,
  readBundle,
  readEarly,
  readRecord,
  readRevocations,
  runningUpdate,
} from "../cluster";
import { bootstrapDrift, readClaim } from "../data";
import { readStorage } from "../operations/defragment";
import { readLedger } from "../requests";
import { readVersions } from "../restarts";
import { hasProbes, issuerOutages, sourceOf } from "../sources";
import { readTrustAhead } from "../tls";

/**
 * Prefetches in parallel what a preview's checks read one after another. Use it only with ports that cache their
 * responses. Failures are ignored here: the check that needs the response runs into them again.
 */
export async function readAhead(cluster: KubeCluster): Promise<void> {
  const { ports, spec } = cluster;
  const issued = ownCertificates(spec.tls).filter(({ issuerRef }) => issuerRef !== undefined);
  await Promise.allSettled([
    askMembers(cluster),
    observe(cluster).then(readTrustAhead),
    ports.kube.ping(),
    assertPermissions(cluster),
    readBundle(cluster),
    runningUpdate(ports, spec),
    deletedObjects(ports, [...supportingObjectsOf(spec), ...renderIssuer(ownIssuerOf(spec))]),
    readLedger(cluster, undefined),
    spec.tls && readRevocations(cluster, cluster.workload()),
    bootstrapDrift(cluster),
    lastBackup(cluster),
    readPolicy(cluster),
    hasProbes(cluster),
    unusedSecrets(cluster, spec),
    sourceOf(spec).problems(cluster),
    readCertificateLifetimes(cluster),
    readApplications(cluster),
    ...ownCertificates(spec.tls).map(({ secretName }) => cluster.secret(secretName)),
    ...issued.map(({ alias }) => cluster.get(CERT_MANAGER, "Certificate", certificateName(spec, alias))),
    ...Array.from({ length: spec.replicas }, (_, ordinal) => readClaim(cluster, ordinal)),
  ]);
}

async function askMembers(asked: KubeCluster): Promise<void> {
  const [workload, pods] = await Promise.all([asked.workload(), asked.pods()]);
  const cluster = asked.asRenderedIn(workload);
  await Promise.allSettled([
    cluster.members(pods),
    cluster.askAny(pods, (address) => cluster.ports.etcd.authentication(address, CALL_DEADLINE_MS)),
    readStorage(cluster, pods),
    readVersions(cluster, pods),
    spreadNotes(cluster, pods),
  ]);
}

/** Sends the reads of the decisions that follow an update's look at the cluster along with that look. */
export function readAheadOfSteps(cluster: Cluster): void {
  const { spec, platform } = cluster;
  const askVersions = async (): Promise<unknown> => {
    const [workload, pods] = await Promise.all([cluster.workload(), cluster.pods()]);
    return readVersions(cluster.asRenderedIn(workload), pods);
  };
  readEarly(cluster.ports, () => [
    askVersions(),
    platform.ledger.read(spec),
    ...(isOnKubernetes(cluster) ? readsOnKubernetes(cluster) : readsOnHosts(cluster as HostsCluster)),
  ]);
}

function readsOnKubernetes(cluster: KubeCluster): (Promise<unknown> | undefined)[] {
  const { spec, platform } = cluster;
  return [
    platform.members.bootstrap?.(spec),
    platform.certificates.mounted?.(spec, []),
    ...Array.from({ length: spec.replicas }, (_, ordinal) => readClaim(cluster, ordinal)),
  ];
}

/** These come from the same command as the members. */
function readsOnHosts({ ports: { hosts } }: HostsCluster): Promise<unknown>[] {
  return [hosts.survey(), hosts.lostFolders()];
}

/**
 * Sends the first reads of either half of an update together. Secrets are left out, because each must be read after
 * its Certificate.
 */
export function readAheadOfCertificates(cluster: Cluster): void {
  if (!isOnKubernetes(cluster)) return;
  const { spec } = cluster;
  const issued = ownCertificates(spec.tls).filter(({ issuerRef }) => issuerRef !== undefined);
  readEarly(cluster.ports, () => [
    hasProbes(cluster),
    issuerOutages(cluster),
    spec.tls && readRecord(cluster),
    readBundle(cluster),
    ...issued.map(({ alias }) => cluster.get(CERT_MANAGER, "Certificate", certificateName(spec, alias))),
  ]);
}
