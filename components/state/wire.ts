/**
 * The prefix of a dynamic resource's hidden fields in Pulumi's state. Pulumi hides fields whose names begin with two
 * underscores (`resource.IsInternalPropertyKey`), so a preview shows only the fields that matter to people, and not the
 * whole spec in every row. `pulumi preview --json` and the state contain all fields.
 */
const PREFIX = "__";

/** Fields that previews show. */
const SHOWN = new Set([
  "secretName",
  "operation",
  "cost",
  "drift",
  "replaces",
  "steps",
  "conditions",
  "restarts",
  "durationMs",
  "completedAt",
  "endpoints",
  "members",
  "revision",
  "clientSecretName",
  "trust",
  "trustHoldsUntil",
  "lastBackup",
  // Must be visible, because Pulumi does not compare hidden fields with a saved plan.
  "readOnlyPreview",
]);

export function wireName(field: string): string {
  return SHOWN.has(field) || field.startsWith(PREFIX) ? field : PREFIX + field;
}

/** Renames fields for Pulumi's state. */
export function toWire(fields: object): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).map(([field, value]) => [wireName(field), value]));
}

/** Renames fields from Pulumi's state, and removes the format and those that Pulumi itself adds. Use `upgrade`. */
export function fromWire(state: object): Record<string, unknown> {
  const fields = Object.entries(state).filter(([key]) => !["__provider", "__defaults", "__format"].includes(key));
  return Object.fromEntries(
    fields.map(([key, value]) => [key.startsWith(PREFIX) ? key.slice(PREFIX.length) : key, value]),
  );
}

/** Pulumi's placeholder for a value that a preview does not know. */
export const UNKNOWN = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** Whether the value, or any part of it, is unknown in this preview. */
export function isUnknown(value: unknown): boolean {
  return value !== undefined && JSON.stringify(value).includes(UNKNOWN);
}
