import { readFileSync, writeFileSync } from "node:fs";
import { arch } from "node:os";
import { join } from "node:path";
import { cached, hash } from "./cache.ts";
import { onPath } from "./command.ts";
import { debianEnvironment, unpack } from "./debian.ts";

/** With the libraries that a minimal installation lacks. */
const PACKAGES = ["systemd", "libsystemd-shared", "libapparmor1", "libip4tc2", "libkmod2", "libseccomp2", "libssl3"];

/** Path of the machine's `systemd-analyze`. Most containers have none, and get Debian's. */
export async function systemdAnalyze(): Promise<string> {
  return onPath("systemd-analyze") ?? fetchSystemdAnalyze();
}

export async function fetchSystemdAnalyze(): Promise<string> {
  const libraries = debianEnvironment("$root").LD_LIBRARY_PATH.split(":");
  // The final colon adds the usual folders of units, and that of the verified file.
  const script = `#!/bin/sh
root=$(dirname "$0")
export LD_LIBRARY_PATH="${libraries.flatMap((folder) => [folder, `${folder}/systemd`]).join(":")}"
export SYSTEMD_UNIT_PATH="$root/lib/systemd/system:$root/usr/lib/systemd/system:"
exec "$root/usr/bin/systemd-analyze" "$@"
`;
  const key = hash(...PACKAGES, script, readFileSync("/etc/os-release", "utf8"), arch());
  const root = await cached("systemd-analyze", key, async (folder) => {
    await unpack(folder, PACKAGES, "the test of systemd units");
    writeFileSync(join(folder, "systemd-analyze"), script, { mode: 0o755 });
  });
  return join(root, "systemd-analyze");
}
