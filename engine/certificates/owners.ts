import { issuerName, ownIssuerOf, trustBundleName } from "../../config";
import { COMPONENT, type KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { tolerate } from "../ports";
import { clusterSecrets } from "./placeholders";
import { madeFor } from "./release";

const MANAGER = "pulumi-etcd-owners";

type Owners = NonNullable<KubeObject["metadata"]["ownerReferences"]>;

/**
 * With `--enable-certificate-owner-ref`, Kubernetes deletes a Secret together with its Certificate, whoever still needs
 * it. cert-manager would restore that reference, so this adds the cluster as another owner: Kubernetes then leaves the
 * Secret until an update releases it, or the whole cluster is deleted.
 */
export async function ownIssuedSecrets(cluster: KubeCluster): Promise<void> {
  const { ports, spec } = cluster;
  if (!spec.tls) return;
  const own = async (): Promise<void> => {
    const secrets = (await clusterSecrets(cluster)).filter((each) => goesWithCertificate(cluster, each));
    const ownerReferences = secrets.length > 0 ? await clusterOwners(cluster) : [];
    for (const secret of secrets) {
      const { name, uid, ownerReferences: owners = [] } = secret.metadata;
      if (ownerReferences.every((wanted) => owners.some((each) => each.uid === wanted.uid))) continue;
      // The uid keeps the patch from recreating a Secret that was just deleted.
      const metadata = { name, namespace: spec.namespace, ...(uid && { uid }), ownerReferences };
      await ports.kube.apply({ apiVersion: "v1", kind: "Secret", metadata }, { fieldManager: MANAGER });
    }
  };
  // An update that keeps a Secret beyond its Certificate pauses a rotation, which requires this permission.
  await cluster.retry("the cluster to become an owner of its Secrets", () => own().catch(tolerate("forbidden")));
}

/** A shared issuer may have the cluster's labels, but its key is not the cluster's. */
function goesWithCertificate({ spec }: KubeCluster, secret: KubeObject): boolean {
  const { name, labels = {}, ownerReferences = [] } = secret.metadata;
  const issuer = ownIssuerOf(spec);
  const isOurs = labels[COMPONENT] === "issuer" ? issuer !== undefined && name === issuerName(issuer) : true;
  return isOurs && ownerReferences.some((each) => each.kind === "Certificate" && each.name === madeFor(secret));
}

/** Two objects, because an update recreates either one if somebody deletes it. */
async function clusterOwners(cluster: KubeCluster): Promise<Owners> {
  const [workload, bundle] = await Promise.all([
    cluster.workload(),
    cluster.get("v1", "ConfigMap", trustBundleName(cluster.spec)),
  ]);
  const referenceTo = ({ apiVersion, kind, metadata }: KubeObject, uid = metadata.uid): Owners =>
    uid && !metadata.deletionTimestamp ? [{ apiVersion, kind, name: metadata.name, uid }] : [];
  return [...(workload ? referenceTo(workload.object, workload.uid) : []), ...(bundle ? referenceTo(bundle) : [])];
}
