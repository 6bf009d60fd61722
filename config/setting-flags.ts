import { milliseconds, quantityValue } from "./formats";
import { tokenOptions } from "./jwt";
import type { CorruptionCheckSpec, EtcdSpec } from "./types";
import { isNewerMinor, minorOf } from "./versions";

/** A flag derived from a setting. */
export interface SettingFlag {
  /** Config key below `settings`, such as `autoCompaction.mode`. */
  key: string;
  /** Name without the leading dashes. With `feature-gates`, each gate has its own entry. */
  flag: string;
  value: string;
}

type FlagSpec = Pick<EtcdSpec, "settings" | "extraArgs" | "version" | "auth">;
type Row = [key: string, flag: string, value: string | number | boolean | undefined];

/** The flags for `settings`, named as in the spec's etcd version. */
export function settingFlags({ settings = {}, version }: Omit<FlagSpec, "extraArgs">): SettingFlag[] {
  const { autoCompaction, corruptionCheck = {} } = settings;
  const is35 = isNewerMinor("3.6", minorOf(version));
  const rows: Row[] = [
    ["quota", "quota-backend-bytes", bytes(settings.quota)],
    ["autoCompaction.mode", "auto-compaction-mode", autoCompaction?.mode],
    ["autoCompaction.retention", "auto-compaction-retention", autoCompaction?.retention],
    ["snapshotCount", "snapshot-count", settings.snapshotCount],
    ["heartbeatInterval", "heartbeat-interval", inMilliseconds(settings.heartbeatInterval)],
    ["electionTimeout", "election-timeout", inMilliseconds(settings.electionTimeout)],
    ["logLevel", "log-level", settings.logLevel],
    ["maxRequestSize", "max-request-bytes", bytes(settings.maxRequestSize)],
    ["maxTxnOps", "max-txn-ops", settings.maxTxnOps],
    ["maxConcurrentStreams", "max-concurrent-streams", settings.maxConcurrentStreams],
    [
      "defragmentAtStart",
      `${is35 ? "experimental-" : ""}bootstrap-defrag-threshold-megabytes`,
      mebibytes(settings.defragmentAtStart),
    ],
    ...(is35 ? experimentalChecks(corruptionCheck) : gatedChecks(corruptionCheck)),
  ];
  return rows.flatMap(([key, flag, value]) => (value === undefined ? [] : [{ key, flag, value: String(value) }]));
}

/** etcd 3.5. */
function experimentalChecks({ initial, compactHashInterval, interval }: CorruptionCheckSpec): Row[] {
  const isOn = compactHashInterval === undefined ? undefined : true;
  return [
    ["corruptionCheck.initial", "experimental-initial-corrupt-check", initial],
    ["corruptionCheck.compactHashInterval", "experimental-compact-hash-check-enabled", isOn],
    ["corruptionCheck.compactHashInterval", "experimental-compact-hash-check-time", compactHashInterval],
    ["corruptionCheck.interval", "experimental-corrupt-check-time", interval],
  ];
}

/** etcd 3.6 and later. */
function gatedChecks({ initial, compactHashInterval, interval }: CorruptionCheckSpec): Row[] {
  const compactHash = compactHashInterval === undefined ? undefined : "CompactHashCheck=true";
  return [
    ["corruptionCheck.initial", "feature-gates", initial && "InitialCorruptCheck=true"],
    ["corruptionCheck.compactHashInterval", "feature-gates", compactHash],
    ["corruptionCheck.compactHashInterval", "compact-hash-check-time", compactHashInterval],
    ["corruptionCheck.interval", "corrupt-check-time", interval],
  ];
}

/**
 * The values of all flags that the user chose, in `settings`, `auth.jwt` or `extraArgs`. The feature gates are merged,
 * because etcd takes them in one flag.
 */
export function chosenFlags(spec: FlagSpec): Record<string, string> {
  const flags = { ...spec.extraArgs };
  if (spec.auth?.jwt) flags["auth-token"] = tokenOptions(spec.auth.jwt);
  for (const { flag, value } of settingFlags(spec)) flags[flag] = flags[flag] ? `${flags[flag]},${value}` : value;
  return flags;
}

function bytes(quantity: string | undefined): number | undefined {
  return quantity === undefined ? undefined : Math.round(quantityValue(quantity)!);
}

function mebibytes(quantity: string | undefined): number | undefined {
  return quantity === undefined ? undefined : Math.round(quantityValue(quantity)! / 1024 ** 2);
}

function inMilliseconds(duration: string | undefined): number | undefined {
  return duration === undefined ? undefined : milliseconds(duration);
}
