import { bootstrapName, bundleCopyName, type EtcdSpec, trustBundleName } from "../../config";
import { CERT_MANAGER, FIELD_MANAGER, FOR_PULUMI, type KubeObject, TEMPLATE_HASH, TLS_SETTINGS } from "../../manifests";
import { type FieldSet, type KubePorts, type ManagedFields, tolerate, type WorkloadPlace } from "../ports";

const at = (fields: FieldSet | undefined, ...path: string[]): FieldSet | undefined =>
  path.reduce((inner, key) => inner?.[key], fields);

const MARK = "f:app.kubernetes.io/managed-by";
const TEMPLATE = ["f:spec", "f:template"];

function foreignEntries({ metadata }: KubeObject): ManagedFields[] {
  return entriesIn(metadata).filter(({ manager }) => !manager.startsWith("pulumi"));
}

const entriesIn = (metadata: object): ManagedFields[] =>
  (metadata as { managedFields?: ManagedFields[] }).managedFields ?? [];

/** Whether this tool has written a copy of our object or template, as a restore or `kubectl rollout undo` does. */
function hasCopied({ fieldsV1 }: ManagedFields): boolean {
  const hash = at(fieldsV1, ...TEMPLATE, "f:metadata", "f:annotations", `f:${TEMPLATE_HASH}`);
  return (hash ?? at(fieldsV1, "f:metadata", "f:labels", MARK)) !== undefined;
}

function hasEdited({ manager, subresource, fieldsV1 }: ManagedFields): boolean {
  if (subresource === "scale") return true;
  const containers = at(fieldsV1, ...TEMPLATE, "f:spec", "f:containers");
  const etcd = ["f:image", "f:args", "f:resources"].some((field) => at(containers, 'k:{"name":"etcd"}', field));
  return manager.startsWith("kubectl") && (etcd || at(fieldsV1, "f:spec", "f:replicas") !== undefined);
}

/** What other tools own of the workload. Server-side apply conflicts with them, and never removes their fields. */
export function otherOwners(workload: KubeObject): { copiedBy: string[]; isEdited: boolean } {
  const entries = foreignEntries(workload);
  return { copiedBy: entries.filter(hasCopied).map(({ manager }) => manager), isEdited: entries.some(hasEdited) };
}

/** Gives the fields of copied objects back to our field manager. It changes no field's value. */
export async function reclaimFields({ kube }: KubePorts, place: WorkloadPlace): Promise<void> {
  const { name, namespace } = place;
  const own = `app.kubernetes.io/managed-by=pulumi-etcd,app.kubernetes.io/instance=${name}`;
  const maps = [trustBundleName, bundleCopyName, bootstrapName].map((nameOf) => nameOf(place as EtcdSpec));
  const found = await Promise.all([
    kube.list(CERT_MANAGER, "Certificate", namespace, own).catch(tolerate("forbidden")),
    kube.list("batch/v1", "CronJob", namespace, own).catch(tolerate("forbidden")),
    ...maps.map((map) => kube.get("v1", "ConfigMap", namespace, map)),
    // It comes last, because it shows that there is something to do.
    kube.workload(place as EtcdSpec).then((workload) => workload?.object),
  ]);
  for (const object of found.flat())
    if (object && foreignEntries(object).some(hasCopied)) await kube.setManagers(object, reclaimed(object));
}

/** Other labels and annotations stay with the tool, so that the next apply does not remove them. */
export function reclaimed(object: KubeObject): ManagedFields[] {
  const copies = foreignEntries(object).filter(hasCopied);
  const entries = entriesIn(object.metadata);
  const ours = entries.find(({ manager, operation }) => manager === FIELD_MANAGER && operation === "Apply");
  const fieldsV1 = structuredClone(ours?.fieldsV1 ?? {});
  const annotations = [TLS_SETTINGS, ...Object.keys(FOR_PULUMI)].map((key) => [
    "f:metadata",
    "f:annotations",
    `f:${key}`,
  ]);
  const paths = [["f:spec"], ["f:data"], ["f:metadata", "f:labels", MARK], ...annotations];
  const others = entries
    .filter((entry) => entry !== ours)
    .map((entry) => {
      if (!copies.includes(entry)) return entry;
      const left = structuredClone(entry.fieldsV1);
      for (const path of paths) move(left, fieldsV1, path);
      return { ...entry, fieldsV1: left };
    });
  const { apiVersion } = object;
  return [{ manager: FIELD_MANAGER, operation: "Apply", apiVersion, fieldsType: "FieldsV1", fieldsV1 }, ...others];
}

function move(from: FieldSet, to: FieldSet, path: string[]): void {
  const [key, ...rest] = path;
  if (key === undefined || !at(from, ...path)) return;
  to[key] ??= {};
  const [source, target] = [from[key]!, to[key]];
  for (const inner of rest.length > 0 ? [rest] : Object.keys(source).map((each) => [each])) move(source, target, inner);
  if (Object.keys(source).length === 0) delete from[key];
}
