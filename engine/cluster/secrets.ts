import { type Alias, bundleCopyName, trustBundleName } from "../../config";
import { type KubeObject, labels } from "../../manifests";
import type { CertificateStore, KubePort, LeafSecret, Named } from "../ports";
import { writeAddedMetadata } from "./added-metadata";

/**
 * Annotation on a Secret that this program writes, naming the certificate that the Secret is for. cert-manager's own
 * Secrets have a cert-manager annotation instead.
 */
export const MADE_FOR = "pulumi-etcd/made-for";

/**
 * A placeholder's annotations name an issuer that does not exist. Without an issuer, cert-manager would adopt the
 * Secret if its certificate matches the Certificate, and issue nothing (see `SecretIssuerAnnotationsMismatch` in its
 * trigger policies).
 */
const NOT_ISSUED = { "cert-manager.io/issuer-name": "none", "cert-manager.io/issuer-kind": "None" };

/** Changing a pod annotation makes the kubelet update the pod's mounts immediately, rather than at its next sync. */
const REFRESHED = "pulumi-etcd/secrets-refreshed";

/** Stores certificates in Secrets with cert-manager's layout, and the trust bundle in two ConfigMaps. */
export function certificatesOn(kube: KubePort): CertificateStore {
  return {
    leaf: ({ namespace }, name) => kube.secretMaterial(namespace, name),
    bundle: (cluster) => kube.configMapData(cluster.namespace, trustBundleName(cluster)),
    bundleCopy: (cluster) => kube.configMapData(cluster.namespace, bundleCopyName(cluster)),

    async writeLeaf(cluster, leaf, component = "certificate") {
      await kube.apply(renderedLeaf(cluster, leaf, component));
    },

    async writeBundle(cluster, bundle) {
      const metadata = {
        name: trustBundleName(cluster),
        namespace: cluster.namespace,
        labels: labels(cluster, "trust-bundle"),
      };
      await kube.apply({ ...bundle, metadata: { ...metadata, name: bundleCopyName(cluster) } });
      await kube.apply({ ...bundle, metadata });
      // The ConfigMap may be new.
      const added = cluster.tls?.trustBundle;
      if (added) await writeAddedMetadata(kube, { kind: "ConfigMap", ...metadata }, added);
    },

    async mounted({ namespace }, members) {
      const pods = await kube.list("v1", "Pod", namespace);
      return pods.filter(({ metadata }) => members.includes(metadata.name)).flatMap(leavesIn);
    },

    async refresh({ namespace }, pods, time) {
      await Promise.all(pods.map((name) => kube.annotatePod(namespace, name, { [REFRESHED]: time })));
    },
  };
}

interface Volume {
  name: string;
  secret?: { secretName?: string };
}

function leavesIn({ spec }: KubeObject): [string, Alias][] {
  const { volumes = [] } = (spec ?? {}) as { volumes?: Volume[] };
  return volumes.flatMap(({ name, secret }): [string, Alias][] => {
    const [, alias] = /^tls-(.+)$/.exec(name) ?? [];
    return alias && secret?.secretName ? [[secret.secretName, alias as Alias]] : [];
  });
}

function renderedLeaf(
  cluster: Named,
  { secretName, madeFor, material, annotations }: LeafSecret,
  component: "certificate" | "seed",
): KubeObject {
  const base64 = (text: string) => Buffer.from(text).toString("base64");
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: {
      name: secretName,
      namespace: cluster.namespace,
      labels: labels(cluster, component),
      annotations: { ...annotations, [MADE_FOR]: madeFor, ...(component === "seed" && NOT_ISSUED) },
    },
    type: "kubernetes.io/tls",
    data: {
      "tls.crt": base64(material.certificate),
      "tls.key": base64(material.key),
      "ca.crt": base64(material.ca ?? ""),
    },
  };
}
