import { mergedMetadata } from "../../config";
import { againstPruning, withoutPruning } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { claimName, readClaims } from "./claim";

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
    annotations: { ...withoutPruning(annotations), ...marks },
  };
  await ports.kube.apply(
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata },
    { fieldManager: VOLUME_MANAGER },
  );
}

/** The labels and annotations that the members' PVCs lack, as lines. */
export async function claimDrift(cluster: KubeCluster): Promise<string[]> {
  const { spec } = cluster;
  const claims = (await readClaims(cluster, spec.replicas)).map(({ claim }) => claim.metadata);
  const { labels, annotations = {} } = spec.claims ?? {};
  const written = withoutPruning(annotations);
  const wanted = Object.fromEntries(Object.keys(annotations).map((name) => [name, written[name]!]));
  const lines = claims.flatMap((claim) => {
    const lacks = [...lacking("label", labels, claim.labels), ...lacking("annotation", wanted, claim.annotations)];
    return lacks.length > 0 ? [`PersistentVolumeClaim ${claim.name} lacks ${lacks.join(", ")}`] : [];
  });
  const exposed = claims.filter((claim) => Object.keys(againstPruning(claim.annotations)).length > 0);
  if (exposed.length === 0) return lines;
  const names = exposed.map(({ name }) => name).join(", ");
  return [...lines, `the update annotates PersistentVolumeClaim ${names}, so that Argo CD cannot prune the data`];
}

function lacking(what: string, wanted: Record<string, string> = {}, live: Record<string, string> = {}): string[] {
  return Object.entries(wanted).flatMap(([name, value]) =>
    live[name] === value ? [] : [`the ${what} ${name}=${value}`],
  );
}
