import { parse } from "yaml";
import type { RunningEtcd } from "../ports";
import { isReadBy, normalized } from "./process-flags";

/* From embed/config.go of etcd 3.5.37, 3.6.18 and 3.7.5. */

const SECURITY = [
  "cert-file",
  "key-file",
  "client-cert-file",
  "client-key-file",
  "client-cert-auth",
  "trusted-ca-file",
  "auto-tls",
];

const flagsOf = (prefix: string, keys: string[]): Record<string, string> =>
  Object.fromEntries(keys.map((key) => [key, prefix + key]));

/** The flag for each key of a section. The client port's `allowed-cn` has none. */
const SECTIONS = new Map<string, Record<string, string>>([
  ["client-transport-security", { ...flagsOf("", SECURITY), "allowed-hostname": "client-cert-allowed-hostname" }],
  [
    "peer-transport-security",
    {
      ...flagsOf("peer-", [...SECURITY, "skip-client-san-verification"]),
      ...flagsOf("peer-cert-", ["allowed-cn", "allowed-hostname"]),
    },
  ],
  ["socket-options", flagsOf("socket-", ["reuse-address", "reuse-port"])],
]);

/** Top-level keys whose flag has a different name. */
const RENAMED = new Map([["experimental-snapshot-catch-up-entries", "experimental-snapshot-catchup-entries"]]);

/** Keys of etcd's sample file that a running member does not use. Not every release has their flags. */
const UNUSED = /^(discovery|proxy)(-|$)/;

/** etcd ignores these flag names at the top level of the file. */
const ONLY_IN_SECTIONS = /(cert|key|ca|crl)-file$|client-cert-auth$|auto-tls$|cert-allowed-|^socket-/;

/** The file specifies these durations in nanoseconds. */
const DURATION =
  /^grpc-keepalive-|(batch|sleep|notify)-interval$|(corrupt|hash|downgrade)-check-time$|warning-.*-duration$/;

interface Setting {
  /** With its section, if it has one. */
  key: string;
  value: unknown;
  /** Absent if the member's release has no flag for it. */
  flag: string | undefined;
}

/**
 * The member, with its config file translated to flags, and the keys that have no flag. If there is a config file, etcd
 * ignores all flags and environment variables.
 */
export function withConfigFile(etcd: RunningEtcd, text: string): RunningEtcd {
  const settings = settingsIn(text, etcd);
  const known = settings.flatMap(({ key, flag, value }) => {
    if (flag === undefined || (key === flag && ONLY_IN_SECTIONS.test(key))) return [];
    return [[flag, typeof value === "bigint" && DURATION.test(flag) ? duration(value) : textOf(value)]];
  });
  const unknownKeys = settings
    .filter(({ key, flag, value }) => flag === undefined && !isEmpty(value) && !UNUSED.test(key))
    .map(({ key }) => key);
  const file = etcd.flags["config-file"]!;
  const flags = { ...normalized(Object.fromEntries(known), etcd.folder), "config-file": file };
  return { ...etcd, flags, unknownKeys };
}

function settingsIn(text: string, etcd: RunningEtcd): Setting[] {
  const setting = (key: string, value: unknown, flag: unknown): Setting => ({
    key,
    value,
    flag: typeof flag === "string" && isReadBy(etcd, flag) ? flag : undefined,
  });
  return entriesOf(readYaml(text)).flatMap(([key, value]) => {
    const section = SECTIONS.get(key);
    if (!section) return [setting(key, value, RENAMED.get(key) ?? key)];
    return entriesOf(value).map(([name, inner]) => setting(`${key}.${name}`, inner, section[name]));
  });
}

/** Not `false` or 0, which may turn off something that is on by default. */
function isEmpty(value: unknown): boolean {
  return value === null || value === "" || (typeof value === "object" && Object.keys(value).length === 0);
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
