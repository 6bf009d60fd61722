import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { arch } from "node:os";
import { join } from "node:path";
import { cached, hash } from "../cache.ts";
import { output } from "../command.ts";
import { debianEnvironment, unpack } from "../debian.ts";
import { report } from "../progress.ts";

const REQUIREMENTS = join(import.meta.dirname, "patroni.txt");
const PACKAGES = ["postgresql-15", "python3", "python3-pip"];
const PURPOSE = "the test of Patroni";

/** Large dependencies that only PostgreSQL's JIT compiler and Debian's scripts use. */
const UNUSED = /^(libllvm|libz3|libperl|perl|locales)/;

/** Returns a root file system with PostgreSQL, Python and, in /opt, Patroni. It uses none of these from the machine. */
export function fetchPatroni(): Promise<string> {
  const inputs = [import.meta.filename, REQUIREMENTS, "/etc/os-release"].map((file) => readFileSync(file));
  return cached("patroni", hash(...inputs, arch()), async (root) => {
    report("fetching Patroni and PostgreSQL ...");
    const names = (await withDependencies(PACKAGES)).filter((name) => !UNUSED.test(name) && name !== "libc6");
    await unpack(root, names, PURPOSE);
    const install = ["-s", "-m", "pip", "install", "--target", join(root, "opt"), "-r", REQUIREMENTS];
    await output(join(root, "usr/bin/python3"), install, { env: { ...process.env, ...debianEnvironment(root) } });
    // After pip, which runs with the machine's loader and so needs the machine's libc.
    await unpack(root, ["libc6"], PURPOSE);
    // Pods mount this folder, which libc has only on x86.
    mkdirSync(join(root, "lib64"), { recursive: true });
    // initdb looks up its user.
    writeFileSync(join(root, "etc/passwd"), "postgres:x:999:999::/tmp:/bin/sh\n");
    await output("chmod", ["-R", "a+rX", root]);
  });
}

/** What apt would install on a machine that has no package at all. */
async function withDependencies(names: string[]): Promise<string[]> {
  const empty = ["-o", "Dir::State::status=/dev/null", "-o", "Dir::Cache::pkgcache="];
  const simulate = (): Promise<string> =>
    output("apt-get", [...empty, "--simulate", "--no-install-recommends", "install", ...names]);
  // A container image has no package lists.
  const plan = await simulate().catch(() => output("apt-get", ["-q", "update"]).then(simulate));
  return plan.match(/(?<=^Inst )\S+/gm) ?? [];
}
