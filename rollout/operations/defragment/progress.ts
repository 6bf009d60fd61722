import type { EtcdSpec } from "../../../config";
import { leaseName } from "../../cluster";
import type { Ports } from "../../ports";

/**
 * Annotation of the Lease: which members were defragmented for which token. No member can tell that itself, and hosts
 * have no other object that an update may annotate.
 */
const DEFRAGMENTED = "pulumi-etcd/defragmented";

/** What was done for a token. The history is compacted before the first member is defragmented. */
export interface Progress {
  token: string;
  members: string[];
}

type Target = Pick<EtcdSpec, "name" | "namespace">;

/** The members that were defragmented for this token; undefined if nothing was done for it. */
export async function readProgress(
  { kube }: Pick<Ports, "kube">,
  target: Target,
  token: string,
): Promise<string[] | undefined> {
  const text = (await readLease(kube, target))?.metadata.annotations?.[DEFRAGMENTED];
  const progress = text === undefined ? undefined : (JSON.parse(text) as Progress);
  return progress?.token === token ? progress.members : undefined;
}

/** Without a Lease, an interrupted update begins again. */
export async function writeProgress({ kube }: Pick<Ports, "kube">, target: Target, progress: Progress): Promise<void> {
  const lease = await readLease(kube, target);
  if (!lease) return;
  const annotations = { ...lease.metadata.annotations, [DEFRAGMENTED]: JSON.stringify(progress) };
  await kube.replace({ ...lease, metadata: { ...lease.metadata, annotations } });
}

function readLease(kube: Ports["kube"], target: Target) {
  return kube.get("coordination.k8s.io/v1", "Lease", target.namespace, leaseName(target));
}
