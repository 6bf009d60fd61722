import { posix } from "node:path";
import type { HostsSpec } from "../../config";
import { layoutOf } from "./layout";
import { flagsIn, quotedAlways } from "./unit";

/** The drop-ins that this package writes. Users' drop-ins sort after them, and so take precedence. */
export function ownDropIns(hosts: HostsSpec): { paths: string; adopted: string } {
  const { dropIns } = layoutOf(hosts);
  return { paths: `${dropIns}/10-pulumi-etcd-mounts.conf`, adopted: `${dropIns}/10-pulumi-etcd-adopted.conf` };
}

/** A `grep -E` pattern for the drop-in lines that determine what the service starts. */
export const DEFINES_PROCESS =
  "^[[:space:]]*((ExecStart|Type|User|Group|EnvironmentFile|WorkingDirectory)[[:space:]]*=|Environment.*ETCD_)";

const STREAMS = ["", "default", "stderr", "stdout", "systemd/journal"];

/** The absolute path of an entry of `--log-outputs`; undefined if it is no file. `folder`: etcd's working directory. */
export function logFileOf(output: string, folder = "/"): string | undefined {
  return STREAMS.includes(output) ? undefined : posix.resolve("/", folder, output.replace(/^file:\/\//, ""));
}

/** The files, apart from its data, that the member of a unit file reads and writes. */
export function filesOfUnit(unit: string): { read: string[]; logs: string[] } {
  const flags = flagsIn(unit);
  const named = Object.entries(flags).flatMap(([flag, path]) => (flag.endsWith("-file") && path ? [path] : []));
  const keys = [...(flags["auth-token"] ?? "").matchAll(/,(?:pub|priv)-key=([^,]+)/g)].map(([, path]) => path!);
  return {
    read: [...new Set([...named, ...keys].map((path) => posix.resolve("/", path)))],
    logs: (flags["log-outputs"] ?? "").split(",").flatMap((output) => logFileOf(output) ?? []),
  };
}

/** Settings that go with a unit file. They are in a drop-in, because any change to the unit file restarts all members. */
export function dropInOf(hosts: HostsSpec, unit: string): string {
  const written = [hosts.dataDir, ...filesOfUnit(unit).logs.map((path) => posix.dirname(path))];
  return [
    "[Unit]",
    `RequiresMountsFor=${hosts.dataDir}`,
    "[Service]",
    "# ProtectSystem would make them read-only below /usr and /etc.",
    ...[...new Set(written)].filter((path) => path !== "/").map((path) => `ReadWritePaths=${quotedAlways(`-${path}`)}`),
    "# Once the member has served on this unit, no update puts back the previous one.",
    `ExecStartPost=-+/bin/rm -rf ${layoutOf(hosts).previous}`,
    "",
  ].join("\n");
}
