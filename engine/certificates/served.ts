import type { X509Certificate } from "node:crypto";
import { type Alias, CLIENT_PORT, certificateOf, PEER_PORT } from "../../config";
import { stageOf } from "../../manifests";
import { type Cluster, isOnKubernetes, refreshMounts } from "../cluster";
import { ANY_FAILURE, type ClientCredentials, expected, type LivePod, type SecretMaterial, tolerate } from "../ports";
import { certificatesOf } from "../x509";
import { podsMounting } from "./release";

/**
 * Waits until every member serves the certificate from its Secret on every TLS port. This needs no restart: etcd
 * rereads the certificate and key for every handshake, so the kubelet only has to update the pod's files.
 */
export async function awaitServing(cluster: Cluster): Promise<void> {
  let refreshed = false;
  await cluster.wait(
    "ETCD_CERTIFICATE_UNUSABLE",
    "every member to serve its new certificates",
    async () => {
      // Pods that are created later start with the new content.
      if (!refreshed) await refreshMounts(cluster, await cluster.pods());
      refreshed = true;
      const stale = await notServing(cluster);
      return stale.length === 0 ? { done: undefined } : stale.join("; ");
    },
    { soon: true },
  );
}

/**
 * Like `refreshMounts`, for application pods that mount a `tls.clients` certificate. Members may serve or require a new
 * CA within seconds, while the kubelet would take up to two minutes. A policy may forbid the refresh, which must not
 * stop the update.
 */
export async function refreshApplications(cluster: Cluster): Promise<void> {
  if (!isOnKubernetes(cluster)) return;
  const { ports, spec } = cluster;
  const secretNames = (spec.tls?.clients ?? []).map(({ secretName }) => secretName);
  if (secretNames.length === 0) return;
  try {
    const pods = await podsMounting(ports, spec.namespace, secretNames);
    await refreshMounts(
      cluster,
      pods.map(({ metadata }) => metadata),
    );
  } catch (error) {
    ports.report.progress?.(
      `applications may wait up to two minutes for their new files: ${expected(error, ...ANY_FAILURE).message}`,
    );
  }
}

/** One line for each port on which a member does not serve the certificate from the Secret that it mounts. */
export async function notServing(cluster: Cluster): Promise<string[]> {
  cluster.prefetchCredentials();
  const [server, peer, pods] = await Promise.all([leafOf(cluster, "server"), leafOf(cluster, "peer"), cluster.pods()]);
  const wanted = (
    pod: LivePod,
    alias: Port["alias"],
  ): Promise<SecretMaterial | undefined> | SecretMaterial | undefined =>
    isOnKubernetes(cluster) ? { server, peer }[alias] : leafOf(cluster, alias, pod);
  const shown = await credentialsFor(cluster, peer);
  const lines = await Promise.all(
    pods.flatMap((pod) =>
      tlsPorts(pod).map(async (port) => compare(cluster, pod, port, await wanted(pod, port.alias), shown[port.alias])),
    ),
  );
  return lines.filter((line) => line !== undefined);
}

type Port = { number: number; alias: "server" | "peer" };

function tlsPorts(pod: LivePod): Port[] {
  const stage = stageOf(pod.annotations);
  return [
    ...(stage && stage.client !== "plain" ? [{ number: CLIENT_PORT, alias: "server" as const }] : []),
    ...(stage?.peer === "tls" ? [{ number: PEER_PORT, alias: "peer" as const }] : []),
  ];
}

async function leafOf(cluster: Cluster, alias: Alias, pod?: LivePod): Promise<SecretMaterial | undefined> {
  const secretName = certificateOf(cluster.tls, alias)?.secretName;
  if (secretName === undefined) return undefined;
  return pod ? cluster.secretOf(pod, secretName) : cluster.secret(secretName);
}

/**
 * The credentials to present on each port. With TLS 1.3, a member sends its certificate to everybody. A member limited
 * to TLS 1.2 aborts the handshake if it gets no certificate, or one that it does not accept. If there are no
 * credentials, the connection is anonymous.
 */
async function credentialsFor(
  cluster: Cluster,
  peer: SecretMaterial | undefined,
): Promise<Record<Port["alias"], ClientCredentials | undefined>> {
  const client = await cluster.loadCredentials().catch(tolerate("no-answer"));
  // Peers may be restricted by name (`peer-cert-allowed-cn`), and the client certificate does not have that name.
  const shown = client && peer && { ...client, certificate: peer.certificate, key: peer.key };
  return { server: client, peer: shown ?? client };
}

async function compare(
  cluster: Cluster,
  pod: LivePod,
  port: Port,
  wanted: SecretMaterial | undefined,
  shown: ClientCredentials | undefined,
): Promise<string | undefined> {
  const [leaf] = certificatesOf(wanted?.certificate ?? "");
  try {
    const pem = await cluster.servedCertificate(pod, port.number, shown);
    const [served] = certificatesOf(pem);
    if (served && served.fingerprint256 === leaf?.fingerprint256) return undefined;
    return `${pod.name}:${port.number} serves ${serialOf(served)}, but the Secret has ${serialOf(leaf)}`;
  } catch (error) {
    return `${pod.name}:${port.number}: ${expected(error, "no-answer").message}`;
  }
}

function serialOf(leaf: X509Certificate | undefined): string {
  return leaf ? `serial ${leaf.serialNumber}` : "no certificate";
}
