import { certificateName, ownCertificates, ownIssuerOf } from "../../config";
import { CERT_MANAGER, renderIssuer } from "../../manifests";
import { readApplications } from "../applications";
import { unusedSecrets } from "../certificates";
import {
  assertPermissions,
  deletedObjects,
  lastBackup,
  readCertificateLifetimes,
  readPolicy,
  spreadNotes,
  supportingObjectsOf,
} from "../checks";
import { CALL_DEADLINE_MS, type KubeCluster, observe, readBundle, runningUpdate } from "../cluster";
import { bootstrapDrift, readClaim } from "../data";
import { readStorage } from "../operations/defragment";
import { readLedger } from "../requests";
import { readVersions } from "../restarts";
import { hasProbes, sourceOf } from "../sources";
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
