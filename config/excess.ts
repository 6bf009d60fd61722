import { fromJson } from "./from-json";
import { jsonSize, LIMITS, sizeText } from "./limits";
import { type ConfigProblem, keyPath, problem } from "./problems";
import type { EtcdSpec } from "./types";

interface Excess extends Pick<ConfigProblem, "rule" | "fix"> {
  /** The first keys of the place. */
  keys: (string | number)[];
}

/**
 * Finds where a value is too deep or too large for code that recurses through it. It stops there, so it ends quickly for
 * cycles, and for aliases that multiply. Values that match `isOpaque` are not entered.
 */
export function excessIn(
  root: unknown,
  depth: number,
  size = Number.POSITIVE_INFINITY,
  isOpaque?: (value: unknown) => boolean,
): Excess | undefined {
  const [path, parents]: [Excess["keys"], object[]] = [[], []];
  let left = size;
  const visit = (given: unknown): Excess | undefined => {
    left -= typeof given === "string" || Array.isArray(given) ? given.length : 1;
    if (left < 0)
      return { keys: path.slice(0, 2), rule: `makes the input larger than ${sizeText(size)}`, fix: "Shorten it" };
    const value = fromJson(given);
    if (typeof value !== "object" || value === null || isOpaque?.(value)) return undefined;
    if (parents.includes(value))
      return { keys: path, rule: "contains itself", fix: "Replace this alias or reference with a value" };
    if (parents.push(value) > depth)
      return { keys: path.slice(0, 4), rule: `is nested more than ${depth} levels deep`, fix: "Flatten it" };
    for (const [key, inner] of Object.entries(value)) {
      path.push(Array.isArray(value) ? Number(key) : key);
      left -= Array.isArray(value) ? 0 : key.length;
      const found = visit(inner);
      if (found) return found;
      path.pop();
    }
    return void parents.pop();
  };
  return visit(root);
}

/** Call this before anything else looks into a config. The value is not shown, because it cannot be printed. */
export function shapeProblems(config: unknown, isOpaque?: (value: unknown) => boolean): ConfigProblem[] {
  const found = excessIn(config, LIMITS.depth, LIMITS.configSize, isOpaque);
  return found ? [problem(keyPath(found.keys), undefined, found.rule, found.fix)] : [];
}

const AMOUNTS: [
  key: string,
  limit: keyof typeof LIMITS,
  unit: string,
  amountOf: (spec: EtcdSpec) => number,
  fix: string,
][] = [
  [
    "tls.clients",
    "clients",
    "clients",
    ({ tls }) => tls?.clients?.length ?? 0,
    "Let applications share a certificate, or request the others from the issuer yourself",
  ],
  [
    "auth.users",
    "users",
    "users",
    ({ auth }) => auth?.users?.length ?? 0,
    "Create the others with etcdctl: updates leave them alone",
  ],
  [
    "auth.users",
    "permissions",
    "permissions",
    ({ auth }) => auth?.users?.flatMap(({ permissions }) => permissions).length ?? 0,
    "Grant prefixes instead of single keys",
  ],
  [
    "extraArgs",
    "flagSize",
    "bytes, together with extraEnv and tls.client.allowedNames",
    ({ extraArgs, extraEnv, tls }) => jsonSize([extraArgs, extraEnv, tls?.client.allowedNames]),
    "Shorten them",
  ],
];

/** A cluster that is already beyond a limit may stay there, so that it keeps getting its updates. */
export function amountProblems(spec: EtcdSpec, previous: EtcdSpec | undefined): ConfigProblem[] {
  return AMOUNTS.flatMap(([key, name, unit, amountOf, fix]) => {
    const [amount, limit] = [amountOf(spec), LIMITS[name]];
    if (amount <= limit || (previous && amount <= amountOf(previous))) return [];
    return problem(key, undefined, `has ${amount} ${unit}, but the limit is ${limit}`, fix);
  });
}

export const FEWER_CAS = "Remove some CAs in an update of its own, or trust one root instead of its intermediates";

/** `pem`: a trust bundle, which may lack one of its `count` CAs. */
export function caProblems(pem: string, count = pem.split("BEGIN CERTIFICATE").length - 1): ConfigProblem[] {
  if (count <= LIMITS.cas && pem.length <= LIMITS.caSize) return [];
  const rule = `the trust bundle would have ${count} CAs in ${sizeText(pem.length)}, but the limit is ${LIMITS.cas} in ${sizeText(LIMITS.caSize)}`;
  return [problem("tls.trustedCAs", undefined, rule, FEWER_CAS)];
}
