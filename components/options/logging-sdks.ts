import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { satisfies } from "semver";

/** Earlier releases of `@pulumi/pulumi` log every response of the engine as a debug event, with its secrets in plaintext. */
export const FIXED_SDK = "3.278.0";

export interface SdkCopy {
  folder: string;
  version: string;
}

/** A file that every copy loads. A copy's folder can have any name, behind a symlink or an alias of npm. */
const IN_SDK = /[\\/]runtime[\\/]resource\.js$/;

/**
 * The copies of the SDK in this process that log secrets. Each package registers its resources through the copy that it resolves,
 * and a secret can be passed to a resource of any package, so every loaded copy counts.
 */
export function loggingSdks(files: string[] = Object.keys(require.cache ?? {})): SdkCopy[] {
  const own = dirname(require.resolve("@pulumi/pulumi"));
  const folders = new Set([own, ...files.filter((file) => IN_SDK.test(file)).map((file) => join(file, "../.."))]);
  return [...folders]
    .flatMap((folder) => copyIn(folder) ?? [])
    .filter(({ version }) => satisfies(version, `<${FIXED_SDK}`, { includePrerelease: true }));
}

function copyIn(folder: string): SdkCopy | undefined {
  try {
    const { name, version } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
    return name === "@pulumi/pulumi" ? { folder, version: String(version).replace(/^v/, "") } : undefined;
  } catch {
    // A bundled program has no package.json for its libraries. That must not fail an update.
    return undefined;
  }
}
