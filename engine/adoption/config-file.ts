import { parse } from "yaml";
import { isEtcdFlag, minorOf } from "../../config";
import type { RunningEtcd } from "../ports";
import { isReadBy, normalized } from "./process-flags";
import { isUnused } from "./unused-flags";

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

/** Names of flags that etcd ignores at the top level of the file. As flags, they would begin to have an effect. */
const IGNORED = [
  // It reads them only in a section.
  /^(peer-)?((client-)?(cert|key)-file|trusted-ca-file|client-cert-auth|auto-tls)$/,
  /^(client-cert-allowed-hostname|peer-cert-allowed-(cn|hostname)|peer-skip-client-san-verification)$/,
  /^socket-reuse-(address|port)$/,
  // The file has no key for them, or spells it differently.
  /^((client|peer)-crl-file|raft-(read|write)-timeout|experimental-snapshot-catchup-entries)$/,
];

function isIgnored(key: string, etcd: RunningEtcd): boolean {
  if (key === "experimental-peer-skip-client-san-verification" && etcd.version && minorOf(etcd.version) === "3.5")
    return true;
  const isOfOtherRelease = isEtcdFlag(key) && !isReadBy(etcd, key);
  return isOfOtherRelease || isUnused(key) || IGNORED.some((pattern) => pattern.test(key));
}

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
  const settings = settingsIn(text, etcd).filter(({ key, value }) => value !== null && !isIgnored(key, etcd));
  const known = settings.flatMap(({ flag, value }) =>
    flag === undefined ? [] : [[flag, DURATION.test(flag) ? duration(textOf(value)) : textOf(value)]],
  );
  const unknownKeys = settings.filter(({ flag, value }) => flag === undefined && !isEmpty(value)).map(({ key }) => key);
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
  return value === "" || (value instanceof Object && Object.keys(value).length === 0);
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
  return [value].flat().join(",");
}

function duration(nanoseconds: string): string {
  return nanoseconds === "0" ? "0s" : `${nanoseconds}ns`.replace(/0{9}ns$/, "s");
}
