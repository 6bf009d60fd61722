import { samePem } from "../../config";
import { type KubeObject, labels } from "../../manifests";
import { FatalError, type NamedCluster, readBundle } from "../cluster";
import type { SecretMaterial } from "../ports";
import { chainFault } from "../x509";

/**
 * Annotation of a Secret that this program writes: the certificate that the Secret is for. cert-manager's own Secrets
 * have its annotation instead.
 */
export const MADE_FOR = "pulumi-etcd/made-for";

/**
 * Annotations of a placeholder: an issuer that does not exist. cert-manager adopts a Secret without issuer if its leaf
 * fits the Certificate, and then issues nothing (`SecretIssuerAnnotationsMismatch` in its trigger policies).
 */
const NOT_ISSUED = { "cert-manager.io/issuer-name": "none", "cert-manager.io/issuer-kind": "None" };

/** A Secret with a leaf, in cert-manager's layout. */
export interface LeafSecret {
  secretName: string;
  /** Name of the certificate that the Secret is for, from `certificateName`. */
  madeFor: string;
  material: SecretMaterial;
}

/** Writes the Secret in one step: members and clients that mount it see either the old content or the new one. */
export async function writeLeaf(
  cluster: NamedCluster,
  leaf: LeafSecret,
  component: "certificate" | "seed" = "certificate",
): Promise<void> {
  await cluster.ports.kube.apply(rendered(cluster.spec, leaf, component));
}

/**
 * Writes a leaf of the cluster's own CA. Throws `FatalError` if the members do not trust that CA yet, as after `pulumi
 * up --target`: a member that served this leaf would lose its connections.
 */
export async function writeOwnLeaf(cluster: NamedCluster, leaf: LeafSecret): Promise<void> {
  const bundle = (await readBundle(cluster)) ?? "";
  // The program itself has requested the right purposes.
  const fault = chainFault(leaf.material.certificate, bundle, { now: cluster.ports.clock.now(), purposes: [] });
  if (fault) {
    const why = fault.unknown
      ? "the members do not trust the certificate's CA yet. Run the update of the whole stack, without --target or --exclude"
      : `the members would refuse it: ${fault.why}`;
    throw new FatalError(`Secret ${cluster.spec.namespace}/${leaf.secretName} was not written: ${why}`);
  }
  await writeLeaf(cluster, leaf);
}

/** Whether the Secret is missing or has other content. */
export async function differs({ ports, spec }: NamedCluster, { secretName, material }: LeafSecret) {
  // Not `secretMaterial`, which would hide what else ca.crt contains.
  const live = await ports.kube.get("v1", "Secret", spec.namespace, secretName);
  const data = (live?.data ?? {}) as Record<string, string>;
  const has = (name: string, pem = ""): boolean => samePem(Buffer.from(data[name] ?? "", "base64").toString(), pem);
  return !(has("tls.crt", material.certificate) && has("tls.key", material.key) && has("ca.crt", material.ca));
}

function rendered(
  cluster: NamedCluster["spec"],
  { secretName, madeFor, material }: LeafSecret,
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
      annotations: { [MADE_FOR]: madeFor, ...(component === "seed" && NOT_ISSUED) },
    },
    type: "kubernetes.io/tls",
    data: {
      "tls.crt": base64(material.certificate),
      "tls.key": base64(material.key),
      "ca.crt": base64(material.ca ?? ""),
    },
  };
}
