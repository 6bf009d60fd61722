import {
  bootstrapName,
  bundleCopyName,
  heldSecretName,
  issuedRecordName,
  ledgerName,
  migrationMarksName,
  ownCertificates,
  revocationsName,
  trustBundleName,
} from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";

/** The cluster's long-lived ConfigMaps and Secrets, which no Pulumi resource of their kind manages. */
export async function keptObjects(cluster: KubeCluster): Promise<KubeObject[]> {
  const { spec } = cluster;
  const maps = [
    bootstrapName,
    ledgerName,
    ...(spec.tls ? [trustBundleName, bundleCopyName, issuedRecordName, revocationsName] : []),
    ...(spec.migrate ? [migrationMarksName] : []),
  ];
  const leaves = ownCertificates(spec.tls).map(({ secretName }) => secretName);
  const found = await Promise.all([
    ...maps.map((nameOf) => cluster.get("v1", "ConfigMap", nameOf(spec))),
    ...(spec.tls ? [...leaves, heldSecretName(spec)] : []).map((name) => cluster.get("v1", "Secret", name)),
  ]);
  return found.filter((each) => each !== undefined);
}
