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
  const names = [bootstrapName(spec), trustBundleName(spec)].filter((name) => isMissing(pods, "ConfigMap", name));
  const found = await Promise.all(names.map((name) => ports.kube.configMapData(spec.namespace, name)));
  return found.some((data) => data === undefined);
}

/**
 * Whether members cannot start because somebody has deleted a Secret with a certificate of the spec. Every update writes
 * it again, or has cert-manager do so, so this is no reason to refuse one.
 */
export async function waitsForCertificate(cluster: Cluster, pods: LivePod[]): Promise<boolean> {
  const certificates = cluster.spec.tls?.certificates ?? [];
  const missing = certificates.filter(({ secretName }) => isMissing(pods, "Secret", secretName));
  const found = await Promise.all(missing.map(({ secretName }) => cluster.secret(secretName)));
  return found.some((material) => material === undefined);
}

function isMissing(pods: LivePod[], kind: "Secret" | "ConfigMap", name: string): boolean {
  return pods.some(({ missing }) => missing?.some((each) => each.kind === kind && each.name === name));
}
