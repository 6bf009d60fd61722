import * as pulumi from "@pulumi/pulumi";
import { secretKeyProblems } from "../../config";
import type { EtcdClusterArgs } from "./args";
import { refuse } from "./secrets";

/**
 * Reads all keys of the stack config in the project's namespace, so that the component can refuse unknown keys.
 *
 * Throws `RunError` if a value is set with `--secret`: the values appear in plain text in Kubernetes objects, in the
 * state and in previews.
 */
export function readStackConfig(): EtcdClusterArgs {
  const prefix = `${pulumi.getProject()}:`;
  refuseSecrets(prefix);
  const entries = Object.entries(pulumi.runtime.allConfig()).flatMap(([key, text]) =>
    key.startsWith(prefix) ? [[key.slice(prefix.length), parseValue(text)] as const] : [],
  );
  // The component validates the values.
  return Object.fromEntries(entries) as EtcdClusterArgs;
}

function refuseSecrets(prefix: string): void {
  // This function is missing in the SDK's types. `Config.getSecret` does not tell whether a value is a secret.
  const { isConfigSecret } = pulumi.runtime as unknown as { isConfigSecret(key: string): boolean };
  const keys = Object.keys(pulumi.runtime.allConfig());
  refuse(secretKeyProblems(keys.filter((key) => key.startsWith(prefix) && isConfigSecret(key))));
}

/** Pulumi passes objects and lists as JSON, and other values as text. */
function parseValue(text: string): unknown {
  if (!/^[[{]/.test(text)) return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
