import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../cluster/environment";
import { installStep, pack } from "./archive";
import { lockedVersion } from "./locked";

/** An end of the ranges in package.json. */
export type Versions = "lowest" | "newest";

/** The CLI fails if it lacks a plugin, and does not download it. */
export const NO_DOWNLOADS = { PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true" };

const manifest = (folder: string) => JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));

/** The lowest version that the package allows of each of its dependencies. */
export function lowestVersions(): Record<string, string> {
  const ranges = Object.entries<string>(manifest(repository).dependencies);
  return Object.fromEntries(ranges.map(([name, range]) => [name, range.replace(/^\^/, "")]));
}

/** The version of a dependency that the package gets in a project of npm. */
export function versionInUse(project: string, name: string): string {
  const nested = join(project, "node_modules", "pulumi-etcd", "node_modules", name);
  return manifest(existsSync(nested) ? nested : join(project, "node_modules", name)).version;
}

/**
 * Makes a project with this repository's program and the packed package, without this repository's lock. The newest has TypeScript
 * as `pulumi new` adds it. The lowest has none, so Pulumi takes its own.
 */
export async function installUnlocked(folder: string, versions: Versions, env: NodeJS.ProcessEnv): Promise<void> {
  const own = versions === "lowest" ? lowestVersions() : { typescript: "^5.0.0" };
  const dependencies = { ...own, "pulumi-etcd": `file:${await pack(folder, env)}` };
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "etcd", dependencies }));
  for (const file of ["Pulumi.yaml", "index.ts"]) cpSync(join(repository, file), join(folder, file));
  const install = (...more: string[]) => installStep(["npm", "install", "--ignore-scripts", ...more], folder, env);
  await install();
  if (versions === "lowest") return;
  const replacements = await withoutPlugin(folder, env);
  if (replacements.length > 0) await install("--save-exact", ...replacements);
}

/** An SDK runs only with the plugin of its own version. For a newer one than the CLI has, says so and returns that of the lock. */
async function withoutPlugin(folder: string, env: NodeJS.ProcessEnv): Promise<string[]> {
  const listed = await installStep(["pulumi", "plugin", "ls", "--json"], folder, env);
  const plugins = JSON.parse(listed) as { name: string; version: string }[];
  return ["kubernetes", "tls"].flatMap((plugin) => {
    const name = `@pulumi/${plugin}`;
    const newest = versionInUse(folder, name);
    if (plugins.some((each) => each.name === plugin && each.version === newest)) return [];
    process.stderr.write(`NOT TESTED: ${name} ${newest}, whose plugin is missing. Using ${lockedVersion(name)}.\n`);
    return [`${name}@${lockedVersion(name)}`];
  });
}
