import type { EtcdSpec } from "../../config";
import type { LiveWorkload, Ports } from "../ports";

/** Annotation of the workload: the replacement of a member that an update has begun, as JSON. */
const REPLACING = "pulumi-etcd/replacing";

/** The annotations need their own field manager: every other apply of the workload would remove them. */
const REPLACEMENT_MANAGER = "pulumi-etcd-replacement";

/** The replacement of one member. What belonged to the former member shows how far it has got. */
export interface Replacement {
  /** The value of `rollout.replace`, or the member's name if there is another reason. */
  token: string;
  /** `class`: its volume has another StorageClass than the spec. `new`: its host has no member yet. */
  reason?: "class" | "new" | undefined;
  /** ID of the former member; absent if it had been removed before. */
  formerId?: string | undefined;
  /** uid of its PersistentVolumeClaim; absent if it had none. */
  formerClaim?: string | undefined;
  /** The new volume, if the update makes it: the workload's controller would make one of another StorageClass or size. */
  storage?: EtcdSpec["storage"] | undefined;
  /** uid of the new claim, if the update has made it. */
  claim?: string | undefined;
  /**
   * Present as long as the member is untouched, and a probe for its new volume may exist. `dropped`: the replacement ends
   * with the removal of the probe.
   */
  proof?: "due" | "dropped" | undefined;
}

export interface ReplacementRecord {
  /** Present from before the member is removed until the new one has a vote. */
  replacing?: Replacement | undefined;
}

export function readReplacement({ annotations }: Pick<LiveWorkload, "annotations">): ReplacementRecord {
  const { [REPLACING]: replacing } = annotations;
  return replacing === undefined ? {} : { replacing: JSON.parse(replacing) as Replacement };
}

/** Writes the record. A part that is absent is removed. */
export async function writeReplacement(
  ports: Ports,
  { object }: LiveWorkload,
  { replacing }: ReplacementRecord,
): Promise<void> {
  const annotations = { ...(replacing && { [REPLACING]: JSON.stringify(replacing) }) };
  if ("hosts" in ports) return ports.hosts.annotate(annotations);
  const metadata = { name: object.metadata.name, namespace: object.metadata.namespace!, annotations };
  await ports.kube.apply(
    { apiVersion: object.apiVersion, kind: object.kind, metadata },
    { fieldManager: REPLACEMENT_MANAGER },
  );
}
