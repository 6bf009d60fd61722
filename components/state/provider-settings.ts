/** A setting of a provider of `@pulumi/kubernetes` as its plugin gets it: Pulumi writes all but texts as JSON. */
export function settingText(value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  return typeof value === "string" ? value : JSON.stringify(value, withSortedKeys);
}

/** Another order of the keys must not look like another connection. */
function withSortedKeys(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
