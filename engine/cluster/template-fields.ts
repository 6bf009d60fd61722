import { same } from "../../config";
import type { KubeObject } from "../../manifests";
import type { FieldSet, ManagedFields } from "../ports";
import { managersOf } from "./managers";

/* The fields of a workload's pod template: which have changed, who manages them, and which of them are only stamps. */

/** A path below `spec.template`. A list item is its name in brackets. A variable counts as one field. */
export type TemplateField = string[];

/** The template fields that one field manager owns. */
export interface FieldsOfManager {
  manager: string;
  fields: TemplateField[];
}

/** The fields that differ. Undefined if the templates also differ in the order of a list. */
export function changedFields(before: KubeObject, after: KubeObject): TemplateField[] | undefined {
  const [old, now] = [valuesOf(before), valuesOf(after)];
  const changed = [...new Set([...now.keys(), ...old.keys()])].filter((key) => !same(old.get(key), now.get(key)));
  const others = (values: Map<string, unknown>): string[] => [...values.keys()].filter((key) => !changed.includes(key));
  return same(others(old), others(now)) ? changed.map((key) => JSON.parse(key)) : undefined;
}

export function hasField(workload: KubeObject, field: TemplateField): boolean {
  return valuesOf(workload).has(JSON.stringify(field));
}

/** The variables that etcd, its libraries, the Go runtime or a shell read. */
const READ_BY_PROGRAMS = /^(ETCD|GO|GRPC_|SSL_|LD_|OTEL_)|_PROXY$|^(PATH|HOME|TMPDIR|TZ)$/i;

/**
 * Whether a field is a stamp, such as those with which Reloader and `kubectl rollout restart` ask for new pods: an
 * annotation, or a variable with a literal value that neither etcd nor the template reads.
 */
export function isStamp(workload: KubeObject, field: TemplateField): boolean {
  const [part, list, key = ""] = field;
  if (part === "metadata") return list === "annotations" && field.length === 3 && !key.startsWith("pulumi");
  if (!isVariable(field)) return false;
  const name = field[4]!.slice(1, -1);
  const variable = valuesOf(workload).get(JSON.stringify(field)) as { valueFrom?: unknown } | undefined;
  return !READ_BY_PROGRAMS.test(name) && !variable?.valueFrom && !JSON.stringify(workload.spec).includes(`$(${name})`);
}

/** The template fields of other tools. `since`: only of those that have written at or after this time. */
export function foreignFields(workload: KubeObject, since?: number): FieldsOfManager[] {
  return managersOf(workload)
    .filter((entry) => !entry.manager.startsWith("pulumi") && (since === undefined || writtenAt(entry) >= since))
    .map(({ manager, fieldsV1 }) => {
      const paths = pathsIn(fieldsV1["f:spec"]?.["f:template"] ?? {}, []).filter((path) => path.length > 0);
      return { manager, fields: [...new Map(paths.map((path) => [JSON.stringify(path), path])).values()] };
    })
    .filter(({ fields }) => fields.length > 0);
}

/** In milliseconds since 1970, by the API server's clock. NaN if the entry has no time. */
export function writtenAt(entry: ManagedFields): number {
  return Date.parse((entry as { time?: string }).time ?? "");
}

/** Whether one of the fields is part of the other. */
export function overlap(a: TemplateField, b: TemplateField): boolean {
  return a.every((step, index) => index >= b.length || step === b[index]);
}

/** Such as `spec.template.spec.containers[etcd].image`. */
export function fieldText(field: TemplateField): string {
  const text = (step: string): string => (step.startsWith("[") ? step : /^\w+$/.test(step) ? `.${step}` : `[${step}]`);
  return `spec.template${field.map(text).join("")}`;
}

function isVariable(field: TemplateField): boolean {
  return field.length === 5 && field[0] === "spec" && field[3] === "env";
}

/** The values by their path as JSON, with the items of lists in their order. */
function valuesOf({ spec }: KubeObject): Map<string, unknown> {
  const visit = (value: unknown, path: TemplateField): [string, unknown][] => {
    const inner = isVariable(path) ? [] : childrenOf(value);
    if (inner.length === 0) return [[JSON.stringify(path), value]];
    return inner.flatMap(([step, child]) => visit(child, [...path, step]));
  };
  return new Map(visit((spec as { template?: unknown } | undefined)?.template, []));
}

/** A list is one value, unless its items have distinct names. */
function childrenOf(value: unknown): [string, unknown][] {
  if (typeof value !== "object" || value === null) return [];
  if (!Array.isArray(value)) return Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  const names = new Set(value.map((item) => item?.name));
  return names.size === value.length && !names.has(undefined) ? value.map((item) => [`[${item.name}]`, item]) : [];
}

/** A key is `.` for the value itself, `f:` plus a field name, or `k:` plus the keys of a list item. */
function pathsIn(fields: FieldSet, path: TemplateField): TemplateField[] {
  const inner = Object.entries(fields).filter(([key]) => key !== ".");
  if (inner.length === 0 || isVariable(path)) return [path];
  return inner.flatMap(([key, below]) => {
    if (key.startsWith("f:")) return pathsIn(below, [...path, key.slice(2)]);
    const { name } = (key.startsWith("k:") ? JSON.parse(key.slice(2)) : {}) as { name?: string };
    return name === undefined ? [path] : pathsIn(below, [...path, `[${name}]`]);
  });
}
