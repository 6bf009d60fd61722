import { parse } from "yaml";
import type { RunningEtcd } from "../ports";
import { isReadBy, normalized } from "./process-flags";

/* From embed/config.go of etcd 3.5.37, 3.6.18 and 3.7.5. */

const SECTIONS: Record<string, string> = {
  "client-transport-security": "",
  "peer-transport-security": "peer-",
  "socket-options": "socket-",
};

/** Keys, prefixed by their section, whose flag has a different name. */
const RENAMED: Record<string, string> = {
  "allowed-hostname": "client-cert-allowed-hostname",
  "peer-allowed-cn": "peer-cert-allowed-cn",
  "peer-allowed-hostname": "peer-cert-allowed-hostname",
  "experimental-snapshot-catch-up-entries": "experimental-snapshot-catchup-entries",
};

/** etcd ignores these flag names at the top level of the file. */
const ONLY_IN_SECTIONS = /(cert|key|ca|crl)-file$|client-cert-auth$|auto-tls$|cert-allowed-|^socket-/;

/** The file specifies these durations in nanoseconds. */
const DURATION =
  /^grpc-keepalive-|(batch|sleep|notify)-interval$|(corrupt|hash|downgrade)-check-time$|warning-.*-duration$/;

/**
 * The member, with its config file translated to flags. If there is a config file, etcd ignores all flags and
 * environment variables.
 */
export function withConfigFile(etcd: RunningEtcd, text: string): RunningEtcd {
  const flags = entriesOf(readYaml(text)).flatMap(([key, value]): [string, unknown][] => {
    const prefix = SECTIONS[key];
    if (prefix !== undefined) return entriesOf(value).map(([name, inner]) => [prefix + name, inner]);
    return ONLY_IN_SECTIONS.test(key) ? [] : [[key, value]];
  });
  const known = flags
    .map(([key, value]) => [RENAMED[key] ?? key, value] as const)
    .filter(([flag]) => isReadBy(etcd, flag))
    .map(([flag, value]) => [flag, typeof value === "bigint" && DURATION.test(flag) ? duration(value) : textOf(value)]);
  const file = etcd.flags["config-file"]!;
  return { ...etcd, flags: { ...normalized(Object.fromEntries(known), etcd.folder), "config-file": file } };
}

/** A file that was deleted or damaged after etcd started yields no settings. */
function readYaml(text: string): unknown {
  try {
    return parse(text, { version: "1.1", intAsBigInt: true, uniqueKeys: false, logLevel: "error" });
  } catch {
    return undefined;
  }
}

function entriesOf(section: unknown): [string, unknown][] {
  if (typeof section !== "object" || section === null) return [];
  return Object.entries(section).map(([key, value]) => [key.toLowerCase(), value]);
}

function textOf(value: unknown): string {
  return [value ?? []].flat().join(",");
}

function duration(nanoseconds: bigint): string {
  return nanoseconds % 1_000_000_000n === 0n ? `${nanoseconds / 1_000_000_000n}s` : `${nanoseconds}ns`;
}
