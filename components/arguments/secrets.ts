import * as pulumi from "@pulumi/pulumi";
import { keyName, secretValueRule } from "../../config";
import { runError } from "./run-error";

/** Like `secretValueRule`, for members on hosts. */
export const ON_HOSTS =
  "must not be a secret, because it would appear in plaintext on the hosts, in the state and in previews";

/** Returns a problem for each argument that is a Pulumi secret. */
export async function secretProblems(
  values: [path: string, value: unknown][],
  rule = secretValueRule(),
): Promise<string[]> {
  const secret = await Promise.all(values.map(([, value]) => pulumi.isSecret(pulumi.output(value))));
  const paths = values.flatMap(([path], index) => (secret[index] ? [path] : []));
  return paths.map(
    (path) => `${keyName(path)} = [secret]: ${rule}. If the value is not secret, pass pulumi.unsecret(...)`,
  );
}

/** Throws `RunError` if there are problems: the program fails without a stack trace. */
export function refuse(problems: string[]): void {
  if (problems.length > 0) throw runError(problems.join("\n"));
}
