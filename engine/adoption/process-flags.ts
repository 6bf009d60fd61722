import { posix } from "node:path";
import { hasFlag, isEtcdFlag, isSupported, minorOf } from "../../config";
import { logFileOf } from "../../manifests";
import type { RunningEtcd } from "../ports";

/* Finds the flags of a running etcd, as etcd itself does. */

type Program = Pick<RunningEtcd, "version" | "listedFlags" | "folder">;

/** etcd reads this variable, although it is no flag. */
const ARCHITECTURE = "ETCD_UNSUPPORTED_ARCH";

/** etcd ignores variables that its release does not know. They may be other programs' secrets. */
export function isReadBy({ version, listedFlags }: Program, flag: string): boolean {
  const isKnown = version !== undefined && isSupported(version) ? hasFlag(minorOf(version), flag) : isEtcdFlag(flag);
  return flag !== "version" && (isKnown || listedFlags.includes(flag));
}

/** etcd reads `ETCD_DATA_DIR` as `--data-dir`, and the command line wins. */
export function flagsOfProcess(
  program: Program,
  args: string[],
  environment: Record<string, string>,
): Pick<RunningEtcd, "flags" | "variables"> {
  const isOwn = (name: string): boolean => name.startsWith("ETCD_") && name !== ARCHITECTURE;
  const entries = Object.entries(environment);
  const set = entries
    .filter(([name]) => isOwn(name))
    .map(([name, value]) => [name.slice("ETCD_".length).toLowerCase().replaceAll("_", "-"), value] as const)
    .filter(([flag]) => isReadBy(program, flag));
  return {
    flags: normalized({ ...Object.fromEntries(set), ...flagsInCommand(args) }, program.folder),
    variables: Object.fromEntries(entries.filter(([name]) => !isOwn(name))),
  };
}

/** Drops empty values, which etcd treats as unset, and makes paths absolute. */
export function normalized(flags: Record<string, string>, folder: string): Record<string, string> {
  const set = Object.entries(flags).filter(([, value]) => value !== "");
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
    flags[name] = isApart ? next : (value ?? "true");
    if (isApart) i += 1;
  }
  return flags;
}
