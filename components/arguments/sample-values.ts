import { ConfigError, type EtcdSpec, NOT_KNOWN, parseSpec } from "../../config";
import type { Args } from "./read-args";

/*
 * Many keys affect neither the members' pods nor their certificates. If a preview does not know such a key, it tries
 * two valid sample values. Any result that is the same for both does not depend on the key.
 */

const BESIDE_MEMBERS = [
  /^service\.(?!stableEndpoints)/,
  /^(networkPolicy|jobs)\./,
  /^monitoring\.(podMonitor|rules)\./,
  /^backup\.(schedule|retention|volume|s3|remote|image)\b/,
  /^auth\.(secretName|users\[\d+\]\.)/,
  /^(storage|tls\.trustBundle|tls\.clients\[\d+\])\.(labels|annotations)\b/,
  /^rollout\.\w+Timeout$/,
];

/** `path`: such as `auth.users[0].name`. */
export function isBesideMembers(path: string): boolean {
  return BESIDE_MEMBERS.some((pattern) => pattern.test(path));
}

type Pair = [unknown, unknown];

const both = (make: (name: string, index: number) => unknown): Pair => [make(NOT_KNOWN, 0), make(`${NOT_KNOWN}-2`, 1)];
const NAMES = both((name) => name);
const RANGES: Pair = ["192.0.2.0/24", "198.51.100.0/24"];

/** One pair for each kind of value. Each key uses the first pair that is valid for it. */
const PAIRS: Pair[] = [
  NAMES,
  RANGES,
  ["24h", "25h"],
  ["@daily", "@weekly"],
  ["8Gi", "9Gi"],
  [30001, 30002],
  [true, false],
  ["LoadBalancer", "NodePort"],
  // The only valid type for a cluster that serves plaintext.
  ["ClusterIP", "ClusterIP"],
  ["Cluster", "Local"],
  ["PreferDualStack", "RequireDualStack"],
  ["readwrite", "read"],
  ["AWS", "Minio"],
  both((name) => `https://${name}`),
  both((name) => `${name}:`),
  both((name) => ({ [name]: name })),
  [{ cpu: "8" }, { memory: "8Gi" }],
  both((name) => [name]),
  both((_, index) => [RANGES[index]]),
  ["IPv4", "IPv6"],
  [["IPv4"], ["IPv6"]],
  both((name) => ({ podSelector: { matchLabels: { [name]: name } } })),
  both((name) => [{ podSelector: { matchLabels: { [name]: name } } }]),
  both((name) => [{ prefix: name }]),
];

export interface Variant {
  args: Args;
  spec: EtcdSpec;
}

/**
 * Two variants of the arguments, with different sample values for `NOT_KNOWN`. Undefined if an unknown value could
 * affect the members, or if no sample is valid.
 */
export function withSampleValues(given: Args): [Variant, Variant] | undefined {
  const choices = new Map<string, number>();
  replaced(given, (path) => choices.set(path, 0));
  if (![...choices.keys()].every(isBesideMembers)) return undefined;
  const variant = (side: 0 | 1): Variant => {
    const args = replaced(given, (path) => PAIRS[choices.get(path)!]![side]) as Args;
    return { args, spec: parseSpec(args).spec };
  };
  while ([...choices.values()].every((index) => index < PAIRS.length)) {
    try {
      return [variant(0), variant(1)];
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      const refused = [...choices].filter(([path]) => error.problems.some((each) => isWithin(each.path, path)));
      if (refused.length === 0) break;
      for (const [path, index] of refused) choices.set(path, index + 1);
    }
  }
  return undefined;
}

function isWithin(problemPath: string, path: string): boolean {
  return [".", "["].some((next) => `${problemPath}.`.startsWith(`etcd:${path}${next}`));
}

function replaced(value: unknown, standIn: (path: string) => unknown, path = ""): unknown {
  if (value === NOT_KNOWN) return standIn(path);
  if (Array.isArray(value)) return value.map((item, index) => replaced(item, standIn, `${path}[${index}]`));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [key, replaced(inner, standIn, path ? `${path}.${key}` : key)]),
  );
}
