import { bootstrapName, trustBundleName } from "../../config";
import { type Cluster, isOnKubernetes } from "../cluster";
import type { LivePod } from "../ports";

/**
 * Whether members cannot start because somebody has deleted one of the cluster's ConfigMaps. Every update writes them
 * again before it waits for members, so this is no reason to refuse one.
 */
export async function waitsForConfigMap(cluster: Cluster, pods: LivePod[]): Promise<boolean> {
  if (!isOnKubernetes(cluster)) return false;
  const { ports, spec } = cluster;
  const names = [bootstrapName(spec), trustBundleName(spec)].filter((name) => isMissing(pods, `configmap "${name}"`));
  const found = await Promise.all(names.map((name) => ports.kube.configMapData(spec.namespace, name)));
  return found.some((data) => data === undefined);
}

/**
 * Whether members cannot start because somebody has deleted a Secret with a certificate of the spec. Every update writes
 * it again, or has cert-manager do so, so this is no reason to refuse one.
 */
export async function waitsForCertificate(cluster: Cluster, pods: LivePod[]): Promise<boolean> {
  const certificates = cluster.spec.tls?.certificates ?? [];
  const missing = certificates.filter(({ secretName }) => isMissing(pods, `secret "${secretName}"`));
  const found = await Promise.all(missing.map(({ secretName }) => cluster.secret(secretName)));
  return found.some((material) => material === undefined);
}

/** In the kubelet's words, for volumes and for variables of containers. */
function isMissing(pods: LivePod[], object: string): boolean {
  return pods.some(({ trouble }) => trouble?.includes(`${object} not found`));
}
