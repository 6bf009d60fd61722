/**
 * Pulumi formats a stack trace for each of its promises, dozens for each resource, and prints them only if one leaks. That is
 * most of the time that a declaration takes. The source positions in the state do not depend on this limit.
 */
export function withShortStacks<T>(declare: () => T): T {
  const { stackTraceLimit } = Error;
  // An error in a transformation of the program still names its line.
  Error.stackTraceLimit = 1;
  try {
    return declare();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
