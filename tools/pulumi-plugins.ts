import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { paths } from "./cluster/clone.ts";
import { output } from "./command.ts";
import { binary } from "./go-tools.ts";
import { kubernetesPluginSource, pluginBinary, pluginVersion, pulumiPackages } from "./pulumi-versions.ts";

/** Registers the plugins in this clone's PULUMI_HOME, so that the CLI does not download them. */
export async function registerPlugins(env: NodeJS.ProcessEnv): Promise<void> {
  mkdirSync(paths.pulumiHome, { recursive: true, mode: 0o700 });
  for (const name of pulumiPackages) await registerPlugin(name, pluginVersion(name), binary(pluginBinary(name)), env);
  const lowest = binary("lowest-kubernetes-plugin");
  if (existsSync(lowest)) await registerPlugin("kubernetes", kubernetesPluginSource, lowest, env);
}

async function registerPlugin(name: string, version: string, plugin: string, env: NodeJS.ProcessEnv): Promise<void> {
  // The path contains a hash of the plugin's sources.
  const record = join(paths.pulumiHome, `${name}-${version}-plugin`);
  if (existsSync(record) && readFileSync(record, "utf8") === plugin) return;
  const args = ["plugin", "install", "resource", name, version, "--file", plugin, "--reinstall"];
  await output(binary("pulumi"), args, { env });
  writeFileSync(record, plugin);
}
