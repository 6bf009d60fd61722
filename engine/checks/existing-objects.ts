import { type AddedMetadata, type CodedProblem, codedProblem } from "../../config";
import { fullName, type KubeObject, OWNER, objectKey, PATCH_FIELD_MANAGER, pulumiId } from "../../manifests";
import { managersOf, refuse } from "../cluster";
import { type KubePorts, tolerate } from "../ports";
import { MARK } from "./field-owners";
import { at } from "./field-sets";
import { foreignNamespace } from "./ownership";

/**
 * Finds objects of ours that exist in Kubernetes but not in Pulumi's state. Pulumi must import them, because it refuses
 * to create an object that exists. See docs/adr/0025.
 */

export interface ExistingObject {
  /** Pulumi's ID for it. */
  id: string;
  uid: string;
  /** Immutable fields that Kubernetes has filled in. Pulumi would replace the object to remove them. */
  filledIn: string[];
  /** The field manager that Pulumi generated for it in another state. A new manager would conflict with it. */
  fieldManager?: string | undefined;
}

/** Keyed by `objectKey`. */
export type ExistingObjects = Record<string, ExistingObject>;

/** The objects that this package's components have in Pulumi's state. */
export interface RecordedObjects {
  /** The `fullName` of each object. */
  names: string[];
  /** In the same order as `names`. */
  uids: string[];
  /** Whether the stack has components in several Kubernetes clusters, so that a name does not identify an object. */
  isSpread: boolean;
  /** The labels and annotations that Pulumi last wrote, keyed by `fullName`. */
  written?: Record<string, AddedMetadata>;
}

export interface Search {
  /** Absent if the state could not be read. */
  recorded?: RecordedObjects | undefined;
  /** The previous result. Its objects stay in the result for as long as they exist. */
  before?: ExistingObjects | undefined;
  /** Whether the state lacks the component. */
  isNew: boolean;
}

/**
 * Returns undefined if no object needs importing. Throws `Refusal` if somebody else's object has the name of a wanted
 * one.
 */
export async function findExisting(
  { kube }: KubePorts,
  wanted: KubeObject[],
  { recorded, before = {}, isNew }: Search,
): Promise<ExistingObjects | undefined> {
  const isNamed = (object: KubeObject): boolean => recorded?.names.includes(fullName(object)) ?? !isNew;
  const found: ExistingObjects = {};
  const problems: CodedProblem[] = [];
  const asked = wanted.filter((each) => isNew || recorded?.isSpread || !isNamed(each) || objectKey(each) in before);
  // The permission check reports missing permissions.
  const read = ({ apiVersion, kind, metadata }: KubeObject): Promise<KubeObject | undefined> =>
    kube.get(apiVersion, kind, metadata.namespace, metadata.name).catch(tolerate("forbidden"));
  for (const [index, live] of (await Promise.all(asked.map(read))).entries()) {
    if (!live || live.metadata.deletionTimestamp) continue;
    const [object, uid] = [asked[index]!, live.metadata.uid!];
    const known = before[objectKey(object)];
    const isRecorded = recorded?.uids.includes(uid) === true;
    if (known && (known.uid === uid || isRecorded)) found[objectKey(object)] = known;
    else if (isRecorded) continue;
    else if (isMadeAs(live, object)) found[objectKey(object)] = describe(live, object);
    else if (!isNamed(object)) problems.push(foreign(object));
  }
  refuse(problems);
  return Object.keys(found).length > 0 ? found : undefined;
}

/** Whether this package created the object for a component of this name. The owner has already been checked. */
function isMadeAs(live: KubeObject, wanted: KubeObject): boolean {
  const hasOwner = ({ metadata }: KubeObject): boolean => metadata.annotations?.[OWNER] !== undefined;
  const marks = ["app.kubernetes.io/managed-by", "app.kubernetes.io/instance"];
  return hasOwner(live) === hasOwner(wanted) && marks.every((key) => labelOf(live, key) === labelOf(wanted, key));
}

/** A member's Certificate has labels only for its Secret. */
function labelOf({ metadata, spec }: KubeObject, key: string): string | undefined {
  const { secretTemplate } = (spec ?? {}) as { secretTemplate?: { labels?: Record<string, string> } };
  return secretTemplate?.labels?.[key] ?? metadata.labels?.[key];
}

const IMMUTABLE: Record<string, string[]> = {
  Service: ["clusterIP"],
  PersistentVolumeClaim: ["storageClassName", "volumeName"],
};

function describe(live: KubeObject, wanted: KubeObject): ExistingObject {
  const isUnset = (field: string): boolean => (wanted.spec as Record<string, unknown>)[field] === undefined;
  // A patch from another stack has such a manager too, and applying under that name would remove the patch's fields.
  const madeUp = managersOf(live).find(
    ({ manager, fieldsV1 }) => manager.startsWith("pulumi-kubernetes-") && at(fieldsV1, "f:metadata", "f:labels", MARK),
  );
  return {
    id: pulumiId(wanted),
    uid: live.metadata.uid!,
    filledIn: (IMMUTABLE[wanted.kind] ?? []).filter(isUnset).map((field) => `spec.${field}`),
    fieldManager: wanted.metadata.annotations?.[PATCH_FIELD_MANAGER] ? undefined : madeUp?.manager,
  };
}

function foreign(object: KubeObject): CodedProblem {
  // The members may be running in it, so never suggest deleting it.
  if (object.kind === "Namespace") return foreignNamespace(object.metadata.name);
  const rule = `${fullName(object)} already exists, and this component did not create it`;
  const fix = "Choose another name or namespace, or delete that object if nothing needs it";
  return codedProblem("ETCD_NAME_IN_USE", "name", labelOf(object, "app.kubernetes.io/instance"), rule, fix);
}
