import * as pulumi from "@pulumi/pulumi";
import { ConfigError } from "../../config";

/**
 * An error that Pulumi prints without a stack trace. Its message is read-only: when an Output fails, the SDK would
 * prepend the name of every property that uses the Output.
 */
export function runError(message: string): pulumi.RunError {
  // Each Output that derives from a failed one rejects too, and Node would warn of each that gets its handler late.
  if (process.listenerCount("rejectionHandled") === 0) process.on("rejectionHandled", () => {});
  return Object.defineProperty(new pulumi.RunError(message), "message", { get: () => message, set: () => {} });
}

/** The name of the only cluster in this package's own program (index.ts). Its errors already start with `etcd:`. */
const STACK_PROGRAM = "etcd";

/**
 * Reads arguments. Invalid ones throw `RunError`, which Pulumi prints without a stack trace.
 *
 * @param component Name of the component. A program may declare several, so the error begins with it.
 */
export function readingArgsOf<T>(component: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof ConfigError || error instanceof pulumi.RunError)) throw error;
    throw runError(component === STACK_PROGRAM ? error.message : `${component}: ${error.message}`);
  }
}
