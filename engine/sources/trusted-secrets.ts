import { type CodedProblem, codedProblem, type EtcdSpec, ownIssuerName, same } from "../../config";
import { COMPONENT, type KubeObject } from "../../manifests";
import { isOwnSecret, secretsOf } from "../certificates";
import type { KubeCluster } from "../cluster";

/** The entries of `tls.trustedCAs` whose Secret this update would delete, so that every later update would fail. */
export async function checkTrustedSecrets(cluster: KubeCluster, previous?: EtcdSpec): Promise<CodedProblem[]> {
  const { spec } = cluster;
  if (!spec.tls?.trustedCAs || same(previous?.tls, spec.tls)) return [];
  const found = spec.tls.trustedCAs.map(async (ca, index): Promise<CodedProblem[]> => {
    const secret = "secret" in ca ? await cluster.get("v1", "Secret", ca.secret.name) : undefined;
    if (!secret || !isOwnSecret(secret, spec, previous) || isKept(secret, spec)) return [];
    const { name } = secret.metadata;
    const rule = `Secret ${spec.namespace}/${name} belongs to an earlier config of this cluster, so an update may delete it`;
    const fix = "Write its CA certificate into this entry as `pem` instead";
    return [codedProblem("ETCD_CERTIFICATE_UNUSABLE", `tls.trustedCAs[${index}].secret.name`, name, rule, fix)];
  });
  return (await Promise.all(found)).flat();
}

function isKept({ metadata: { name, labels = {} } }: KubeObject, spec: EtcdSpec): boolean {
  if (secretsOf(spec).some(({ secretName }) => secretName === name)) return true;
  if (labels[COMPONENT] !== "issuer") return false;
  // A paused CA rotation keeps the previous issuer, and a shared issuer may have the cluster's labels.
  return spec.tls?.pauseCAChange === true || !name.startsWith(`${ownIssuerName(spec)}-ca-`);
}
