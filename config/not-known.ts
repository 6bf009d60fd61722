/** Stands for a value that a preview does not know. Most of these are names, such as that of a new bucket. */
export const NOT_KNOWN = "not-known-in-this-preview";

export function hasUnknown(value: unknown): boolean {
  return JSON.stringify(value)?.includes(NOT_KNOWN) === true;
}

/** A line for people, with Pulumi's word for such a value. */
export function showingUnknown(line: string): string {
  // A long value may be cut off within it.
  return line.replace(RegExp(`"?(${NOT_KNOWN}s?"?|not-known[a-z-]*(?=\\.{3}))`, "g"), "[unknown]");
}
