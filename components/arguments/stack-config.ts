import * as pulumi from "@pulumi/pulumi";
import {
  describeProblem,
  jsonSize,
  PULUMI_TERMS,
  type StackKeys,
  secretKeyProblems,
  sizeText,
  stackKeys,
  withTerms,
  wrapWarning,
} from "../../config";
import type { EtcdClusterArgs } from "./args";
import { useProjectPrefix } from "./key-prefix";
import { refuse } from "./secrets";

export interface StackConfigOptions {
  /** Keys that the program uses for something else, such as `image`. They are neither read nor reported. */
  ignore?: string[] | undefined;
}

/** The project name that the docs assume. */
const ETCD = "etcd";

/** In a project with that name, every key goes to the component, which rejects unknown ones. */
const EVERY_KEY: StackKeys = { isOurs: () => true, similarTo: () => undefined };

/** Pulumi passes the whole config in one environment variable. Beyond Linux's limit, no code of ours runs that could explain it. */
const LONG_CONFIG = 96 * 1024;

function nearlyTooLong(size: number): string {
  return `the stack config has ${sizeText(size)}. From 128 KiB on, Pulumi cannot start the program on Linux. Move long lists into a file that the program reads: see docs/reference/limits.md#a-long-stack-config`;
}

/**
 * Reads a component's arguments from the stack config. The keys are prefixed with the project's name, such as
 * `shop:tls`. Unless the project is named `etcd`, its other keys are ignored, and keys with the `etcd:` prefix cause a
 * warning.
 *
 * Throws `RunError` if an argument is set with `--secret`, because the values appear in plaintext in Kubernetes
 * objects, in the state and in previews.
 */
export function readStackConfig({ ignore = [] }: StackConfigOptions = {}): EtcdClusterArgs {
  if (!Array.isArray(ignore) || ignore.some((key) => typeof key !== "string"))
    refuse(['readStackConfig({ ignore }): must be a list of keys. Write a value such as ["image"]']);
  const project = pulumi.getProject();
  const config = pulumi.runtime.allConfig();
  const ignored = ignore.map((key) => (key.includes(":") ? key : `${project}:${key}`));
  const keysOf = (prefix: string): string[] =>
    Object.keys(config)
      .filter((key) => key.startsWith(`${prefix}:`) && !ignored.includes(key))
      .map((key) => key.slice(prefix.length + 1));
  const keys = keysOf(project);
  const known = project === ETCD ? EVERY_KEY : stackKeys(keys);
  useProjectPrefix();
  if (jsonSize(config) > LONG_CONFIG) void pulumi.log.warn(wrapWarning(nearlyTooLong(jsonSize(config))));
  if (project !== ETCD) warnOfUnreadKeys(project, keys, keysOf(ETCD), known);
  const secrets = keys.filter((key) => isSecret(`${project}:${key}`));
  refuse(secretKeyProblems(secrets.filter(known.isOurs).map((key) => `${project}:${key}`)));
  // The program can still read its own keys from the result. They are not enumerable, so the component does not see them.
  const property = (key: string): [string, PropertyDescriptor] => {
    const value = parseValue(config[`${project}:${key}`]!);
    return [key, { value, enumerable: known.isOurs(key), writable: true, configurable: true }];
  };
  // The component validates the values.
  return Object.defineProperties({}, Object.fromEntries(keys.filter((key) => !secrets.includes(key)).map(property)));
}

/**
 * Only warns, because a running stack may have had such keys for a long time. Applying them would restart its members,
 * and an error would stop its scheduled renewals.
 */
function warnOfUnreadKeys(project: string, keys: string[], withEtcdPrefix: string[], known: StackKeys): void {
  const warn = (path: string, why: string, fix: string, ignored: string): void => {
    const otherwise = `If your program uses it, call readStackConfig({ ignore: ["${ignored}"] })`;
    const problem = { path, rule: `has no effect, because ${why}`, fix: `${fix}. ${otherwise}` };
    // The path is the key as it stands in the stack config, whose prefix may be the wrong one.
    void pulumi.log.warn(wrapWarning(withTerms(PULUMI_TERMS, () => describeProblem(problem))));
  };
  for (const key of withEtcdPrefix) {
    const meant = known.isOurs(key) ? key : known.similarTo(key);
    const fix = `To apply it, rename it to ${project}:${meant} in the stack config`;
    if (meant) warn(`${ETCD}:${key}`, `this project is named ${project}`, fix, `${ETCD}:${key}`);
  }
  for (const key of keys) {
    const meant = known.isOurs(key) ? undefined : known.similarTo(key);
    if (meant) warn(`${project}:${key}`, "etcd has no such key", `If you mean ${project}:${meant}, rename it`, key);
  }
}

function isSecret(key: string): boolean {
  // This function is missing in the SDK's types. `Config.getSecret` does not tell whether a value is a secret.
  return (pulumi.runtime as unknown as { isConfigSecret(key: string): boolean }).isConfigSecret(key);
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
