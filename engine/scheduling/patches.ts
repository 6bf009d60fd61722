import { same } from "../../config";
import type { KubeObject } from "../../manifests";
import type { LiveWorkload } from "../ports";
import type { PodTemplate } from "./pod";

type Fields = Record<string, unknown>;

/**
 * Predicts a template after the user's patches, from how they changed the current one. Without a patched toleration or
 * security context, a check would refuse a pod that Kubernetes accepts.
 */
export function withPatches(next: PodTemplate, workload: LiveWorkload | undefined): PodTemplate {
  if (!workload?.declared) return next;
  return merged(next, templateOf(workload.declared), templateOf(workload.object)) as PodTemplate;
}

function templateOf({ spec }: KubeObject): unknown {
  return (spec as Fields).template;
}

/** If both the config and a patch change a value, the config wins. */
function merged(next: unknown, declared: unknown, live: unknown): unknown {
  const all = [next, declared, live].filter((each) => each !== undefined);
  const isDropped = next === undefined && declared !== undefined;
  if (live !== undefined && all.every(isNamedList)) {
    const items = Object.values(merged(byName(next), byName(declared), byName(live)) as Fields);
    return items.length > 0 ? items : next;
  }
  if (live === undefined || isDropped || !all.every(isFields)) return same(next, declared) ? live : next;
  const at = (fields: unknown, key: string): unknown => (fields as Fields | undefined)?.[key];
  const keys = new Set(all.flatMap(Object.keys));
  const entries = [...keys].map((key) => [key, merged(at(next, key), at(declared, key), at(live, key))]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** True for containers, volumes and environment variables. Volume mounts can share a name. */
function isNamedList(value: unknown): boolean {
  if (!Array.isArray(value) || !value.every((item) => typeof item?.name === "string")) return false;
  return new Set(value.map(({ name }) => name)).size === value.length;
}

function byName(list: unknown = []): Fields {
  return Object.fromEntries((list as { name: string }[]).map((item) => [item.name, item]));
}
