import { bootstrapName, bundleCopyName, type EtcdSpec, trustBundleName } from "../../config";
import { CERT_MANAGER, FIELD_MANAGER, FOR_PULUMI, type KubeObject, TEMPLATE_HASH, TLS_SETTINGS } from "../../manifests";
import { type KubeCluster, managersOf, watchersOf } from "../cluster";
import { expected, type KubePorts, type ManagedFields, tolerate, type WorkloadPlace } from "../ports";
import { at, handOver } from "./field-sets";

export const MARK = "f:app.kubernetes.io/managed-by";
const TEMPLATE = ["f:spec", "f:template"];
const REPLICAS = ["f:spec", "f:replicas"];

const OURS = { manager: FIELD_MANAGER, operation: "Apply" } as const;

/** The field managers that Pulumi uses to create objects, and also to update them if server-side apply is disabled. */
const CREATOR = /^pulumi-(resource-)?kubernetes/;

/** Pulumi takes over these managers' fields whenever it updates an object, and so removes what they have added. */
export const REPLACEABLE_MANAGERS = /^(kubectl|before-first-apply)/;

/** The manager that we move those fields to, which Pulumi leaves alone. */
export const KEPT = { manager: "pulumi-etcd-from-kubectl", operation: "Update" } as const;

/** The annotation that `kubectl rollout restart` sets. No config sets it. */
const RESTARTED = "f:kubectl.kubernetes.io/restartedAt";

function isForeign({ manager }: ManagedFields): boolean {
  return !manager.startsWith("pulumi");
}

function foreignEntries(object: KubeObject): ManagedFields[] {
  return managersOf(object).filter(isForeign);
}

function hasCreated({ manager, operation }: ManagedFields): boolean {
  return operation === "Update" && CREATOR.test(manager);
}

/** A restore, and the cleanup of a failed first install, scale the workload with field managers of their own. */
function hasScaled({ manager, fieldsV1 }: ManagedFields): boolean {
  return manager.startsWith(`${FIELD_MANAGER}-`) && at(fieldsV1, ...REPLICAS) !== undefined;
}

/** Whether this manager has written a copy of our object or template, as a restore or `kubectl rollout undo` does. */
export function hasCopied({ fieldsV1 }: ManagedFields): boolean {
  const hash = at(fieldsV1, ...TEMPLATE, "f:metadata", "f:annotations", `f:${TEMPLATE_HASH}`);
  return (hash ?? at(fieldsV1, "f:metadata", "f:labels", MARK)) !== undefined;
}

/** Whether this manager, of any tool, owns a field that a config can change. A preview's dry run would conflict with it. */
function hasEdited(entry: ManagedFields): boolean {
  const { manager, subresource, fieldsV1 } = entry;
  if (manager === FIELD_MANAGER || hasCreated(entry)) return false;
  if (subresource === "scale" || at(fieldsV1, ...REPLICAS)) return true;
  const keys = [["f:spec"], ["f:metadata", "f:labels"], ["f:metadata", "f:annotations"]].flatMap((path) =>
    Object.keys(at(fieldsV1, ...TEMPLATE, ...path) ?? {}),
  );
  return keys.some((key) => ![".", RESTARTED, `f:${TEMPLATE_HASH}`].includes(key));
}

/** Other tools that own fields of the workload. Server-side apply conflicts with them, and never removes their fields. */
export function otherOwners(workload: KubeObject, spec?: EtcdSpec): { copiedBy: string[]; isEdited: boolean } {
  const copies = foreignEntries(workload).filter(hasCopied);
  const harmless = spec ? stampingManagers(workload, spec) : [];
  const isEdited = managersOf(workload).some(
    (entry) => hasEdited(entry) && (!harmless.includes(entry.manager) || at(entry.fieldsV1, ...REPLICAS)),
  );
  return { copiedBy: copies.map(({ manager }) => manager), isEdited };
}

/**
 * Tools whose stamps cannot conflict, because the config does not mention their names. They first appear in the middle
 * of an update, so forcing the apply for them would show as a change in the next preview.
 */
function stampingManagers(workload: KubeObject, spec: EtcdSpec): string[] {
  const config = JSON.stringify(spec);
  const isMentioned = (field: string[]): boolean => config.includes(`"${field.at(-1)!.replace(/^\[|\]$/g, "")}"`);
  return watchersOf(workload).flatMap(({ manager, fields }) => (fields.some(isMentioned) ? [] : manager));
}

/** Returns the fields of copied objects to our field manager, without changing any value. */
export async function reclaimFields({ kube }: KubePorts, place: WorkloadPlace): Promise<void> {
  const { name, namespace } = place;
  const own = `app.kubernetes.io/managed-by=pulumi-etcd,app.kubernetes.io/instance=${name}`;
  const maps = [trustBundleName, bundleCopyName, bootstrapName].map((nameOf) => nameOf(place as EtcdSpec));
  const found = await Promise.all([
    kube.list(CERT_MANAGER, "Certificate", namespace, own).catch(tolerate("forbidden")),
    kube.list("batch/v1", "CronJob", namespace, own).catch(tolerate("forbidden")),
    ...maps.map((map) => kube.get("v1", "ConfigMap", namespace, map)),
    // The workload comes last, because its managers are the sign that there is something to reclaim.
    kube.workload(place as EtcdSpec).then((workload) => workload?.object),
  ]);
  for (const object of found.flat())
    if (object && foreignEntries(object).some(hasCopied)) await kube.setManagers(object, reclaimed(object));
}

/** Other labels and annotations stay with their manager, so that the next apply does not remove them. */
export function reclaimed(object: KubeObject): ManagedFields[] {
  const copies = foreignEntries(object).filter(hasCopied);
  const annotations = [TLS_SETTINGS, ...Object.keys(FOR_PULUMI)].map((key) => [
    "f:metadata",
    "f:annotations",
    `f:${key}`,
  ]);
  const paths = [["f:spec"], ["f:data"], ["f:metadata", "f:labels", MARK], ...annotations];
  return handOver(object, managersOf(object), (entry) => copies.includes(entry), OURS, paths);
}

/**
 * Rearranges the workload's field managers so that the engine's apply yields the same template as Pulumi's; undefined if
 * no change is needed. The engine must own the fields that Pulumi created, or it could not remove them. Anything that
 * kubectl has added to the template, such as the `rollout restart` annotation, reaches the members, so Pulumi must not
 * remove it afterwards. `replicas` must have one manager, or Pulumi's preview of another size fails with a conflict.
 */
export function sharedManagers(workload: KubeObject): ManagedFields[] | undefined {
  const added = (entry: ManagedFields): boolean =>
    REPLACEABLE_MANAGERS.test(entry.manager) && at(entry.fieldsV1, ...TEMPLATE) !== undefined && !hasCopied(entry);
  const current = managersOf(workload);
  let entries = current;
  if (entries.some(added)) entries = handOver(workload, entries, added, KEPT, [TEMPLATE]);
  if (entries.some(hasCreated)) entries = handOver(workload, entries, hasCreated, OURS, [["f:metadata"], ["f:spec"]]);
  if (entries.some(hasScaled)) entries = handOver(workload, entries, hasScaled, OURS, [REPLICAS]);
  return entries === current ? undefined : entries.filter(({ fieldsV1 }) => Object.keys(fieldsV1).length > 0);
}

/** Writes the result of `sharedManagers`, without changing any field's value. */
export async function shareFields({ kube }: KubePorts, place: WorkloadPlace): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const workload = (await kube.workload(place as EtcdSpec))?.object;
    const managers = workload && sharedManagers(workload);
    try {
      return managers && (await kube.setManagers(workload, managers));
    } catch (error) {
      // The controller may have written the status in between.
      if (attempt === 5) throw error;
      expected(error, "conflict");
    }
  }
}

/** `shareFields` with the retries of an update. */
export function awaitSharedFields(cluster: KubeCluster): Promise<void> {
  return cluster.retry("the workload's field managers to be written", () => shareFields(cluster.ports, cluster.spec));
}
