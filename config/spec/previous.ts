import { schemas } from "../input";
import { keyPath, refuse } from "../problems";
import { sourceProblems } from "../rules";
import type { EtcdSpec } from "../types";
import { clusterSpec } from "./cluster";
import { withClusterDefaults } from "./defaults";

type Raw = Record<string, unknown>;

export interface PreviousSpec {
  spec: EtcdSpec;
  /** The keys whose previous values this release cannot read. */
  unreadable: string[];
}

/**
 * The spec of the previous config. It may break rules, because otherwise it could never be corrected. An unreadable
 * value is replaced by the one in `next`, and the members then restart, because what they run is unknown.
 *
 * @throws ConfigError if it has unknown keys, or values of the wrong type
 */
export function parsePreviousSpec(raw: Raw, next: Raw): PreviousSpec {
  const { clusterConfig, readConfig } = schemas();
  const issues = clusterConfig.safeParse(raw, { jitless: true }).error?.issues ?? [];
  const paths = issues
    .filter(({ code, path }) => code !== "unrecognized_keys" && code !== "invalid_type" && path.length > 0)
    .map(({ path }) => path);
  const config = readConfig(
    clusterConfig,
    paths.reduce<unknown>((each, path) => withValueOf(each, next, path), raw) as Raw,
  );
  if (config.tls) refuse(sourceProblems(config.tls));
  const spec = clusterSpec(withClusterDefaults(config));
  const unreadable = [...new Set(paths.map((path) => keyPath(path)))];
  // This marker makes the pod template differ from that of any real config.
  const extraEnv = [...spec.extraEnv, { name: "FORMER_CONFIG", value: "unreadable" }];
  return { spec: paths.length > 0 ? { ...spec, extraEnv } : spec, unreadable };
}

/** A list is replaced as a whole, because its entries may have moved. */
function withValueOf(previous: unknown, next: unknown, [key, ...rest]: PropertyKey[]): unknown {
  if (typeof key !== "string" || typeof previous !== "object" || previous === null) return next;
  return { ...previous, [key]: withValueOf((previous as Raw)[key], (next as Raw | undefined)?.[key], rest) };
}
