import type { AddedMetadata } from "../../config";
import { fullName, type KubeObject } from "../../manifests";
import { managersOf } from "../cluster";
import { expected, type FieldSet, type KubePorts, type ManagedFields, tolerate } from "../ports";
import type { RecordedObjects } from "./existing-objects";
import { hasCopied, KEPT, REPLACEABLE_MANAGERS } from "./field-owners";
import { handOver } from "./field-sets";

/**
 * Before it updates an object, Pulumi's plugin takes over the fields of kubectl's managers, and its apply then removes
 * those that the program does not set. To keep them, we move them to a manager that the plugin leaves alone. See
 * docs/adr/0025.
 */

/** The plugin also takes over this manager's fields. */
const CREATOR = { manager: "pulumi-kubernetes", operation: "Update" } as const;

/** Annotations that are added to an object after it was rendered. */
const NOTES = /^f:pulumi(\.com|-etcd)\//;

/** Fields of `spec` that are mutually exclusive with a field that we set. */
const ALTERNATIVE_FIELDS = ["f:minAvailable", "f:renewBeforePercentage"];

const ATTEMPTS = 5;
const PAUSE_MS = 100;

/** Writes the result of `keepingManagers` to each of these objects that exists, without changing any field's value. */
export async function keepForeignFields(
  ports: KubePorts,
  wanted: KubeObject[],
  recorded?: RecordedObjects,
): Promise<void> {
  const keep = (object: KubeObject): Promise<void> => keepOn(ports, object, recorded?.written?.[fullName(object)]);
  // The permission check reports missing permissions, and without them Pulumi cannot write the object either.
  await Promise.all(wanted.map((object) => keep(object).catch(tolerate("forbidden"))));
}

async function keepOn({ kube, clock }: KubePorts, wanted: KubeObject, last: AddedMetadata | undefined): Promise<void> {
  const written = Object.keys({ ...last?.labels, ...last?.annotations });
  const { apiVersion, kind, metadata } = wanted;
  for (let attempt = 1; ; attempt++) {
    const live = await kube.get(apiVersion, kind, metadata.namespace, metadata.name);
    const managers = live && keepingManagers(live, wanted, written);
    try {
      return managers && (await kube.setManagers(live, managers));
    } catch (error) {
      // A controller may have written the status in between.
      if (attempt === ATTEMPTS) throw error;
      expected(error, "conflict");
      await clock.sleep(PAUSE_MS);
    }
  }
}

/**
 * The field managers that keep Pulumi's apply of `wanted` from removing anybody else's fields; undefined if no change is
 * needed. `written`: the keys of the labels and annotations that Pulumi last wrote.
 */
export function keepingManagers(
  live: KubeObject,
  wanted: KubeObject,
  written: string[] = [],
): ManagedFields[] | undefined {
  const current = managersOf(live);
  const isTaken = ({ manager, subresource }: ManagedFields): boolean =>
    REPLACEABLE_MANAGERS.test(manager) && !subresource;
  const isKept = ({ manager }: ManagedFields): boolean => manager === KEPT.manager;
  let entries = current;
  const move = (giver: (entry: ManagedFields) => boolean, successor: NextManager, paths: string[][]): void => {
    if (paths.length > 0) entries = handOver(live, entries, giver, successor, paths);
  };
  for (const entry of current.filter(isTaken)) {
    // In a copy of our object, such as one from a restore, keys that have since been removed from the config are still
    // ours.
    const isOurs = ([part, , key = ""]: string[]): boolean =>
      hasCopied(entry) && (part === "f:spec" || written.includes(key.slice(2)));
    const foreign = leavesOf(entry.fieldsV1).filter((path) => isForeign(path, wanted) && !isOurs(path));
    move(({ manager, operation }) => manager === entry.manager && operation === entry.operation, KEPT, foreign);
  }
  // Once the config sets a field, we own it, so that removing it from the config removes it from the object.
  const kept = leavesOf(current.find(isKept)?.fieldsV1 ?? {});
  const claimed = kept.filter((path) => isSet(path, wanted));
  move(isKept, CREATOR, claimed);
  return entries === current ? undefined : entries.filter(({ fieldsV1 }) => Object.keys(fieldsV1).length > 0);
}

type NextManager = Pick<ManagedFields, "manager" | "operation">;

function leavesOf(fields: FieldSet): string[][] {
  return Object.entries(fields).flatMap(([key, inner]) =>
    Object.keys(inner).length === 0 ? [[key]] : leavesOf(inner).map((rest) => [key, ...rest]),
  );
}

/** The fields that `renderWorkload` sets. `sharedManagers` handles the template. */
const OF_WORKLOAD =
  /^f:(replicas|serviceName|selector|updateStrategy|pod(Management|Placement)Policy|revisionHistoryLimit|template|volumeClaimTemplates)$/;

/** For a workload, `wanted` has no `spec`, because that depends on the running members. */
function isForeign(path: string[], wanted: KubeObject): boolean {
  const [part, field = "", key = ""] = path;
  if (part === "f:metadata" && field === "f:annotations" && NOTES.test(key)) return false;
  if (part === "f:spec" && (ALTERNATIVE_FIELDS.includes(field) || (!wanted.spec && OF_WORKLOAD.test(field))))
    return false;
  return !isSet(path, wanted);
}

function isSet(path: string[], object: KubeObject): boolean {
  return path.reduce<unknown>(child, object) !== undefined;
}

/** A step is `.` (the value itself), `f:` plus a field name, `k:` plus the keys of a list item, or `v:` plus an item. */
function child(value: unknown, step: string): unknown {
  if (step === "." || value === undefined) return value;
  const text = step.slice(2);
  if (step.startsWith("f:")) return (value as Record<string, unknown>)[text];
  const items = Array.isArray(value) ? value : [];
  if (step.startsWith("v:")) return items.find((item) => JSON.stringify(item) === text);
  const keys = Object.entries(JSON.parse(text) as object);
  return items.find((item) => keys.every(([name, key]) => item[name] === key));
}
