import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { repository } from "../cluster/environment";
import { installStep } from "./archive";
import { readmeBlock } from "./readme";

/** The commands of the README, and of the guide that it links to. */
export const README_COMMANDS = {
  git: () => readmeBlock("## Quick start", ""),
  pack: () => readmeBlock("pack an archive", "", "docs/install.md"),
  pnpm: () => readmeBlock("With pnpm", "", "docs/install.md"),
};

/**
 * Runs commands of the README in a project, with the working tree as the clone. `manager`: the package manager that is first on
 * PATH, such as `npm@12`. `more`: further commands.
 */
export async function installAsReadmeSays(
  project: string,
  manager: string,
  blocks: (keyof typeof README_COMMANDS)[],
  more = "",
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-install-"));
  const env = offlineScripts(folder);
  try {
    const clone = await committedCopy(join(folder, "pulumi-etcd"), env);
    await installStep(
      ["npm", "install", "--prefix", join(folder, "manager"), "--ignore-scripts", manager],
      folder,
      env,
    );
    const commands = blocks.map((block) => README_COMMANDS[block]()).join("");
    const PATH = [join(folder, "manager", "node_modules", ".bin"), env.PATH].join(delimiter);
    const script = commands.replaceAll("/path/to/pulumi-etcd", clone) + more;
    await installStep(["sh", "-ec", script], project, { ...env, PATH });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A repository with the files of the working tree, so that changes are tested before they are committed. */
async function committedCopy(folder: string, env: NodeJS.ProcessEnv): Promise<string> {
  const listed = await installStep(["git", "ls-files", "-z", "-co", "--exclude-standard"], repository, env);
  mkdirSync(folder);
  for (const file of listed.split("\0").filter((each) => each && existsSync(join(repository, each))))
    cpSync(join(repository, file), join(folder, file));
  const commit = "git init -q && git add -A && git -c user.name=test -c user.email=test@example.org commit -qm copy";
  await installStep(["sh", "-ec", commit], folder, env);
  return folder;
}

/**
 * Install scripts run, but reach no other host than the registry: without `pulumi`, that of @pulumi/kubernetes fetches no plugin,
 * and with a folder for Node's headers, node-gyp fetches none for ssh2's optional addon.
 */
function offlineScripts(folder: string): NodeJS.ProcessEnv {
  const path = (process.env.PATH ?? "").split(delimiter).filter((each) => !existsSync(join(each, "pulumi")));
  // `npm run` and Jest set variables that a user's shell does not have.
  const own = Object.entries(process.env).filter(([name]) => !/^(npm_|NODE_OPTIONS$|JEST_)/.test(name));
  return {
    ...Object.fromEntries(own),
    PATH: [dirname(process.execPath), ...path].join(delimiter),
    npm_config_registry: process.env.npm_config_registry,
    npm_config_nodedir: folder,
    npm_package_config_node_gyp_nodedir: folder,
  };
}
