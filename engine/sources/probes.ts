import { createHash } from "node:crypto";
import type { EtcdSpec, IssuerRef, LeafSpec } from "../../config";
import { CERT_MANAGER, type KubeObject, renderCertificate } from "../../manifests";
import { awaitCertificate, NO_FAILURE } from "../certificates";
import { early, type KubeCluster, type NamedCluster } from "../cluster";
import type { KubePorts, RbacPermission, SecretMaterial } from "../ports";
import { permissionsOn } from "./cert-manager-permissions";

/** The label on a test Certificate (a probe) and its Secret. Its value is the name of the cluster. */
const PROBE_OF = "pulumi-etcd/probe-of";

export type Request = LeafSpec & { issuerRef: IssuerRef };

/** Issues one certificate through a probe, and leaves nothing behind. */
export async function issueOnce(cluster: KubeCluster, request: Request): Promise<SecretMaterial> {
  const { ports, spec } = cluster;
  const probe = probeCertificate(spec, request);
  const { name } = probe.metadata;
  await ports.kube.apply(probe);
  try {
    const awaited = {
      name,
      secretName: name,
      issuerRef: request.issuerRef,
      failedBefore: NO_FAILURE,
      probeOf: request,
    };
    return await awaitCertificate(cluster, awaited, () => undefined);
  } finally {
    await ports.kube.delete(CERT_MANAGER, "Certificate", spec.namespace, name);
    await ports.kube.delete("v1", "Secret", spec.namespace, name);
  }
}

/** Certificates are deleted first: as long as a Certificate exists, cert-manager recreates its Secret. */
const PROBE_KINDS = [
  [CERT_MANAGER, "Certificate"],
  ["v1", "Secret"],
] as const;

/** Whether a killed update of this cluster left probes behind. */
export async function hasProbes(cluster: NamedCluster<KubePorts>): Promise<boolean> {
  if (!(await maySweep(cluster))) return false;
  const left = await Promise.all(PROBE_KINDS.map(([apiVersion, kind]) => listProbes(cluster, apiVersion, kind)));
  return left.flat().length > 0;
}

/**
 * Deletes the probes that a killed update of this cluster left behind. Every update does this first, even if its config
 * needs no issuer any more. Returns whether there were any.
 */
export async function deleteProbes(cluster: NamedCluster<KubePorts>): Promise<boolean> {
  if (!(await hasProbes(cluster))) return false;
  for (const [apiVersion, kind] of PROBE_KINDS) {
    for (const { metadata } of await listProbes(cluster, apiVersion, kind)) {
      await cluster.ports.kube.delete(apiVersion, kind, cluster.spec.namespace, metadata.name);
    }
  }
  return true;
}

/** A user without these permissions, which a cluster without TLS does not need, cannot have created a probe. */
async function maySweep({ ports: { kube }, spec }: NamedCluster<KubePorts>): Promise<boolean> {
  const missing = early(kube.missingPermissions(sweepPermissions(spec.namespace)));
  return (await kube.serves(CERT_MANAGER, "Certificate")) && (await missing).length === 0;
}

function listProbes({ ports: { kube }, spec }: NamedCluster<KubePorts>, apiVersion: string, kind: string) {
  return kube.list(apiVersion, kind, spec.namespace, `${PROBE_OF}=${spec.name}`);
}

function sweepPermissions(namespace: string): RbacPermission[] {
  const kinds = { "cert-manager.io": "certificates", "": "secrets" };
  return Object.entries(kinds).flatMap(([group, kind]) => permissionsOn(group, kind, ["list", "delete"], namespace));
}

/**
 * A Certificate with the same spec as the cluster's, under a different name. Some issuers have rules for names,
 * lifetimes, keys or usages (Vault roles, approver-policy), and they will treat this request like the real one.
 */
function probeCertificate(spec: EtcdSpec, request: Request): KubeObject {
  const { issuerRef: ref } = request;
  const { name: cluster, namespace } = spec;
  const identity = JSON.stringify(ref) + (request.alias === "server" ? "" : request.alias);
  const name = `${cluster}-probe-${createHash("sha256").update(identity).digest("hex").slice(0, 8)}`;
  return {
    apiVersion: CERT_MANAGER,
    kind: "Certificate",
    metadata: { name, namespace, labels: { "app.kubernetes.io/instance": cluster, [PROBE_OF]: cluster } },
    spec: {
      ...(renderCertificate(spec, request).spec as object),
      secretName: name,
      secretTemplate: { labels: { [PROBE_OF]: cluster } },
    },
  };
}
