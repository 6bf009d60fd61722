import { readFileSync } from "node:fs";
import { join } from "node:path";

const lockFile = join(import.meta.dirname, "..", "package-lock.json");

/** Version of the Pulumi CLI. */
export const pulumiVersion = "3.276.0";

/** The release whose source the Kubernetes plugin is built from. It is also the lowest that package.json allows. */
export const kubernetesPluginSource = "4.25.0";

/** Pulumi packages of the product. Each needs a plugin. */
export const pulumiPackages = ["kubernetes", "tls"] as const;

export type PulumiPackage = (typeof pulumiPackages)[number];

export function pluginBinary(name: PulumiPackage): string {
  return `pulumi-resource-${name}`;
}

/** Version of the npm package. The plugin must report the same version, or Pulumi looks for another plugin. */
export function pluginVersion(name: PulumiPackage): string {
  return JSON.parse(readFileSync(lockFile, "utf8")).packages[`node_modules/@pulumi/${name}`].version;
}
