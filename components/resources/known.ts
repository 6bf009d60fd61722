import type * as pulumi from "@pulumi/pulumi";
import { isKnown } from "../arguments/inputs";

/**
 * Reads an Output even if it is unknown. In a preview, an output that the state lacks looks unknown, and `apply` would
 * never run.
 */
export async function knownOf<T>(output: pulumi.Output<T> | undefined): Promise<{ known: boolean; value?: T }> {
  if (!output) return { known: true };
  if (!(await isKnown(output))) return { known: false };
  return { known: true, value: await new Promise<T>((resolve) => void output.apply(resolve)) };
}

/** The value of an output that is never unknown, but may be absent. */
export async function ifPresent<T>(output: pulumi.Output<T> | undefined): Promise<T | undefined> {
  return (await knownOf(output)).value;
}
