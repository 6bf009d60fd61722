import { posix } from "node:path";
import { hasFlag, isEtcdFlag, isSupported, minorOf } from "../../config";
import { logFileOf } from "../../manifests";
import type { RunningEtcd } from "../ports";
import { isUnused } from "./unused-flags";

/* Finds the flags of a running etcd, as etcd itself does. */

type Program = Pick<RunningEtcd, "version" | "listedFlags" | "folder">;

/** Without a value, they do not have their default. */
const MAY_BE_EMPTY = /^(auth-token|auto-compaction-mode)$/;

/** Whether the member's release has this flag. */
export function isReadBy({ version, listedFlags }: Program, flag: string): boolean {
  const isKnown = version !== undefined && isSupported(version) ? hasFlag(minorOf(version), flag) : isEtcdFlag(flag);
  return flag !== "" && flag !== "version" && (isKnown || listedFlags.includes(flag));
}

/** etcd reads `ETCD_DATA_DIR` as `--data-dir`, and the command line wins. */
export function flagsOfProcess(
  program: Program,
  args: string[],
  environment: Record<string, string>,
): Pick<RunningEtcd, "flags" | "variables"> {
  const entries = Object.entries(environment);
  const set = entries
    .map(([name, value]) => [flagOf(name), value] as const)
    .filter(([flag, value]) => value !== "" && isReadBy(program, flag));
  // etcd ignores the variables for the flags of other releases, and ETCD_VERSION.
  const isFlag = (flag: string): boolean => isEtcdFlag(flag) || isUnused(flag) || isReadBy(program, flag);
  return {
    flags: normalized({ ...Object.fromEntries(set), ...flagsInCommand(args) }, program.folder),
    variables: Object.fromEntries(entries.filter(([name]) => !isFlag(flagOf(name)))),
  };
}

/** The flag that a variable would set, or an empty name. */
function flagOf(variable: string): string {
  return /^ETCD_([A-Z\d_]+)$/.exec(variable)?.[1]?.toLowerCase().replaceAll("_", "-") ?? "";
}

/** Drops the empty values that etcd treats as unset, and makes paths absolute. */
export function normalized(flags: Record<string, string>, folder: string): Record<string, string> {
  const set = Object.entries(flags).filter(([flag, value]) => value !== "" || MAY_BE_EMPTY.test(flag));
  const all = { "data-dir": `${flags.name || "default"}.etcd`, ...Object.fromEntries(set) };
  return Object.fromEntries(Object.entries(all).map(([name, value]) => [name, withAbsolutePaths(name, value, folder)]));
}

function withAbsolutePaths(flag: string, value: string, folder: string): string {
  const absolute = (path: string): string => posix.resolve("/", folder, path);
  if (flag === "auth-token") return value.replace(/(?<=,(?:pub|priv)-key=)[^,]+/g, absolute);
  if (flag === "log-outputs") return value.replace(/[^,]+/g, (output) => logFileOf(output, folder) ?? output);
  return /-(dir|file)$/.test(flag) ? absolute(value) : value;
}

/** Parses flags like Go's `flag` package: `--name=value`, `--name value`, or `--name` for `true`. */
function flagsInCommand(args: string[]): Record<string, string> {
  const flags: Record<string, string> = {};
  for (let i = 0; i < args.length; i++) {
    const [, name, , value] = /^--?([^=]+)(=(.*))?$/s.exec(args[i]!) ?? [];
    if (name === undefined) continue;
    const next = args[i + 1];
    const isApart = value === undefined && next !== undefined && !/^-\D/.test(next);
    // Only this flag adds to its earlier values.
    const earlier = name === "feature-gates" && flags[name] ? `${flags[name]},` : "";
    flags[name] = earlier + (isApart ? next : (value ?? "true"));
    if (isApart) i += 1;
  }
  return flags;
}
