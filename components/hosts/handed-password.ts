import * as pulumi from "@pulumi/pulumi";
import { mapInput } from "../arguments/inputs";
import { readingArgsOf, runError } from "../arguments/run-error";

/** Returns the `rootPassword` argument as a Pulumi secret. Throws `RunError` as soon as it is known to be invalid. */
export function handedPassword(
  component: string,
  password: pulumi.Input<string> | undefined,
): pulumi.Output<string> | undefined {
  if (password == null) return undefined;
  const check = (text: string): string => {
    // An Output of an optional config key may have no value.
    if (text === undefined || (typeof text === "string" && /^[^\0\r\n]+$/.test(text))) return text;
    const fix = "If it comes from a file, remove the line break at its end";
    throw runError(`rootPassword: must be one line of text that is not empty. ${fix}`);
  };
  return pulumi.secret(mapInput(password, (text) => readingArgsOf(component, () => check(text))));
}
