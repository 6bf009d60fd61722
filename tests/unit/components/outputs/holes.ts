import type { SchemaNode } from "../../../../config/input";

type Path = (string | number)[];

/** The keys that a config could have in its sections, maps and Kubernetes objects, but has not. In each, also one of no schema. */
export function holesOf(value: unknown, schema: SchemaNode = {}): Path[] {
  if (typeof value !== "object" || value === null) return [];
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  const inner = entries.flatMap(([key, each]) =>
    holesOf(each, schema.items ?? schema.properties?.[key]).map((path) => [key, ...path]),
  );
  if (Array.isArray(value)) return inner;
  const absent = [...Object.keys(schema.properties ?? {}), "other"].filter((key) => !(key in value));
  return [...absent.map((key) => [key]), ...inner];
}

/** A copy with a value at each of the paths. */
export function filled(config, paths: Path[], value: unknown) {
  const put = (into, [key, ...rest]: Path) =>
    Object.assign(Array.isArray(into) ? [...into] : { ...into }, {
      [key]: rest.length > 0 ? put(into[key], rest) : value,
    });
  return paths.reduce(put, config);
}
