/**
 * Whether a live object has every field of `wanted`. Lists are compared item by item. Other fields of the live object
 * are ignored: the API server or somebody else has set them.
 */
export function contains(live: unknown, wanted: unknown): boolean {
  if (wanted === undefined) return true;
  if (Array.isArray(wanted)) {
    return Array.isArray(live) && live.length === wanted.length && wanted.every((item, i) => contains(live[i], item));
  }
  if (typeof wanted !== "object" || wanted === null) return live === wanted;
  const fields = (typeof live === "object" && live !== null ? live : {}) as Record<string, unknown>;
  return Object.entries(wanted).every(([key, value]) => contains(fields[key], value));
}
