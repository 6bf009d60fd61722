import { keyName } from "./terms";

/** Why a secret is refused as a value of the config, and what to do instead. */
export function secretValueRule(): string {
  return `must not be a secret, because it would appear in plaintext in Kubernetes objects, in the state and in previews. Store the value in a Kubernetes Secret and reference it by name (${keyName("auth")}, ${keyName("tls.secrets")})`;
}

/** One problem for each stack config key that was set with `--secret`. `keys`: their full names. */
export function secretKeyProblems(keys: string[]): string[] {
  return keys.map((key) => `${key} = [secret]: ${secretValueRule()}`);
}
