import { assertReadable, type EtcdSpec, FORMAT } from "../../config";
import type { LiveWorkload, Ports } from "../ports";

/** Workload annotation that records a member replacement in progress, as JSON. */
const REPLACING = "pulumi-etcd/replacing";

/** The annotations need their own field manager. Otherwise any other apply of the workload would remove them. */
const REPLACEMENT_MANAGER = "pulumi-etcd-replacement";

/** The replacement of one member. Progress is tracked by checking which of the old member's ID and PVC still exist. */
export interface Replacement {
  /** The value of `rollout.replace`, or the member's name if there is another reason. */
  token: string;
  /** `class`: the member's volume has a different StorageClass than the spec. `new`: its host has no member yet. */
  reason?: "class" | "new" | undefined;
  /** The old member's ID. Absent if the member had already been removed. */
  formerId?: string | undefined;
  /** The uid of the old member's PVC. Absent if it had none. */
  formerClaim?: string | undefined;
  /**
   * The new volume, if the update must create it because the workload's controller would use a different StorageClass
   * or size.
   */
  storage?: EtcdSpec["storage"] | undefined;
  /** The uid of the new PVC, if the update created it. */
  claim?: string | undefined;
  /**
   * Set while the member is still untouched and a probe for its new volume may exist. `dropped`: the replacement ends
   * once the probe is removed.
   */
  proof?: "due" | "dropped" | undefined;
}

export interface ReplacementRecord {
  /** Set from before the member is removed until the new member is promoted. */
  replacing?: Replacement | undefined;
}

export function readReplacement({ annotations }: Pick<LiveWorkload, "annotations">): ReplacementRecord {
  const text = annotations[REPLACING];
  if (text === undefined) return {};
  const { format, ...replacing } = JSON.parse(text) as Replacement & { format?: unknown };
  assertReadable(format, `the annotation ${REPLACING}`);
  return { replacing };
}

/** Writes the record. Absent fields are removed. */
export async function writeReplacement(
  ports: Ports,
  { object }: LiveWorkload,
  { replacing }: ReplacementRecord,
): Promise<void> {
  const annotations = { ...(replacing && { [REPLACING]: JSON.stringify({ format: FORMAT, ...replacing }) }) };
  if ("hosts" in ports) return ports.hosts.annotate(annotations);
  const metadata = { name: object.metadata.name, namespace: object.metadata.namespace!, annotations };
  await ports.kube.apply(
    { apiVersion: object.apiVersion, kind: object.kind, metadata },
    { fieldManager: REPLACEMENT_MANAGER },
  );
}
