/** Placeholder for a value that is unknown during a preview. Most are names, such as the name of a new bucket. */
export const NOT_KNOWN = "not-known-in-this-preview";

export function hasUnknown(value: unknown): boolean {
  return JSON.stringify(value)?.includes(NOT_KNOWN) === true;
}

/** Replaces the placeholder in a line with Pulumi's `[unknown]`. */
export function showingUnknown(line: string): string {
  // A long value may be truncated in the middle of the placeholder.
  return line.replace(RegExp(`"?(${NOT_KNOWN}s?"?|not-known[a-z-]*(?=\\.{3}))`, "g"), "[unknown]");
}
