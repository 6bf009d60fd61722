import { sorted } from "../../manifests";

/** A `@pulumi/kubernetes` provider setting as its plugin gets it: Pulumi encodes everything but strings as JSON. */
export function settingText(value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  // A different key order must not look like a different connection.
  return typeof value === "string" ? value : JSON.stringify(sorted(value));
}
