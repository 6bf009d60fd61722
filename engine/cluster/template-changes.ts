import { FIELD_MANAGER, type KubeObject, TEMPLATE_HASH } from "../../manifests";
import type { LivePod, LiveWorkload } from "../ports";
import { managersOf } from "./managers";
import {
  changedFields,
  type FieldsOfManager,
  fieldText,
  foreignFields,
  isStamp,
  overlap,
  writtenAt,
} from "./template-fields";
import { FatalError } from "./wait";

/* Changes that other tools make to the members' template while an update runs. */

/** The workload's template is no longer the one that the update has set. */
export class TemplateChanged extends FatalError {
  /** `changes`: empty if they are not known. */
  constructor(
    readonly live: LiveWorkload,
    changes: FieldsOfManager[],
  ) {
    const details = changes.length > 0 ? ` (${changesText(changes)})` : "";
    super(
      "ETCD_CHANGED_EXTERNALLY",
      `${live.kind} ${live.object.metadata.name} has another template than the update has set: somebody else has changed it${details}. ${remedyFor(live, changes)}`,
    );
  }
}

/** What has changed, by manager. Without `before`, the fields of those who have written since the update did. */
export function changesOf({ object, kind }: LiveWorkload, before?: LiveWorkload): FieldsOfManager[] {
  if (kind === "HostSet") return [];
  const changed = before && changedFields(before.object, object);
  if (!changed) {
    const own = managersOf(object).find(({ manager }) => manager === FIELD_MANAGER);
    return own ? foreignFields(object, writtenAt(own)) : [];
  }
  const owners = foreignFields(object);
  const ownerOf = changed.map((field) => owners.find(({ fields }) => fields.some((each) => overlap(each, field))));
  // Nobody manages a field that was removed.
  return [...new Set(ownerOf)].map((owner) => ({
    manager: owner?.manager ?? "",
    fields: changed.filter((_, index) => ownerOf[index] === owner),
  }));
}

/** What other tools have changed in the template since the members got their pods. */
export interface LateChange {
  /** The pods that lack the change. */
  pods: LivePod[];
  changes: FieldsOfManager[];
  /** Whether these tools manage only stamps. The members then still run with the settings of the config. */
  isStamp: boolean;
}

/** Undefined if every pod has the template, or no other tool accounts for the difference. */
export function lateChange(workload: LiveWorkload | undefined, all: LivePod[]): LateChange | undefined {
  if (!workload) return undefined;
  const { object, updateRevision, templateAnnotations } = workload;
  const pods = all.filter(
    ({ revision, annotations }) =>
      revision !== updateRevision && annotations[TEMPLATE_HASH] === templateAnnotations[TEMPLATE_HASH],
  );
  if (pods.length === 0) return undefined;
  const changes = foreignFields(object, Math.min(...pods.map(({ createdAt = Number.NaN }) => createdAt)));
  if (changes.length === 0) return undefined;
  return { pods, changes, isStamp: changes.every((each) => hasOnlyStamps(object, each)) };
}

/** Also shown as drift by a later preview, so it does not refer to the running update. */
export function lateChangeText(workload: LiveWorkload, late: LateChange): string {
  const { pods, changes } = late;
  const names = pods.map(({ name }) => name).join(", ");
  const what = `the template of ${workload.kind} ${workload.object.metadata.name} was changed after the start of ${names} (${changesText(changes)})`;
  return `${what}. ${late.isStamp ? "That takes a rolling restart, which the next update does" : remedyFor(workload, changes)}`;
}

/** The tools such as Reloader, which only stamp the template, and may do so again whenever a mounted object changes. */
export function watchersOf(workload: KubeObject): FieldsOfManager[] {
  return foreignFields(workload).filter((each) => !isKubectl(each.manager) && hasOnlyStamps(workload, each));
}

const MAX_FIELDS = 3;

/** Such as `spec.template.spec.containers[etcd].image, by the field manager kubectl-set`. */
export function changesText(changes: FieldsOfManager[]): string {
  const text = ({ manager, fields }: FieldsOfManager): string => {
    const more = fields.length > MAX_FIELDS ? ` and ${fields.length - MAX_FIELDS} more` : "";
    const names = `${fields.slice(0, MAX_FIELDS).map(fieldText).join(", ")}${more}`;
    return manager ? `${names}, by the field manager ${manager}` : names;
  };
  return changes.map(text).join("; ");
}

function remedyFor({ kind }: LiveWorkload, changes: FieldsOfManager[]): string {
  if (kind === "HostSet") return "Run the update again";
  const tools = changes.map(({ manager }) => manager).filter((name) => name && !isKubectl(name));
  return `Run the update again: it resets the fields that the config sets, and restarts the members with those that were added, so first remove any that you do not want. If ${tools.join(" or ") || "a tool"} does this in every update, configure it to ignore this ${kind}`;
}

function hasOnlyStamps(object: KubeObject, { fields }: FieldsOfManager): boolean {
  return fields.every((field) => isStamp(object, field));
}

function isKubectl(manager: string): boolean {
  return manager.startsWith("kubectl");
}
