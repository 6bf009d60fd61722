import { mergedMetadata } from "../../config";
import type { KubeCluster } from "../cluster";
import { claimName, readClaim } from "./claim";

/** The PVCs outlive the workload, and no Pulumi resource manages them. */
const VOLUME_MANAGER = "pulumi-etcd-volumes";

/**
 * Writes the config's labels and annotations, plus `marks`, the update's own annotations. They share one field manager,
 * so that the API server removes any that are left out.
 */
export async function writeClaimMetadata(
  { ports, spec }: KubeCluster,
  ordinal: number,
  marks: Record<string, string>,
): Promise<void> {
  const { labels, annotations } = mergedMetadata(spec.commonMetadata, spec.claims) ?? {};
  const metadata = {
    name: claimName(spec, ordinal),
    namespace: spec.namespace,
    ...(labels && { labels }),
    annotations: { ...annotations, ...marks },
  };
  await ports.kube.apply(
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata },
    { fieldManager: VOLUME_MANAGER },
  );
}

/** The members' PVCs that lack labels or annotations from the config, one line each. */
export async function claimDrift(cluster: KubeCluster): Promise<string[]> {
  const { spec } = cluster;
  if (!spec.claims) return [];
  const { labels, annotations } = spec.claims;
  const lines: string[] = [];
  for (let ordinal = 0; ordinal < spec.replicas; ordinal++) {
    const claim = await readClaim(cluster, ordinal);
    if (!claim) continue;
    const lacks = [
      ...lacking("label", labels, claim.metadata.labels),
      ...lacking("annotation", annotations, claim.metadata.annotations),
    ];
    if (lacks.length > 0) lines.push(`PersistentVolumeClaim ${claim.metadata.name} lacks ${lacks.join(", ")}`);
  }
  return lines;
}

function lacking(what: string, wanted: Record<string, string> = {}, live: Record<string, string> = {}): string[] {
  return Object.entries(wanted).flatMap(([name, value]) =>
    live[name] === value ? [] : [`the ${what} ${name}=${value}`],
  );
}
