import { mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { output } from "./command.ts";

/** Installs packages of conda-forge into a new prefix. `args`: their names, and further options. */
export async function installFromConda(prefix: string, args: string[]): Promise<void> {
  const root = `${prefix}.micromamba`;
  const source = ["--override-channels", "--channel", "conda-forge", ...args];
  await output("micromamba", ["create", "--yes", "--root-prefix", root, "--prefix", prefix, ...source], {
    env: { ...process.env, CONDA_PKGS_DIRS: join(root, "pkgs") },
  });
  rmSync(root, { recursive: true, force: true });
}

/** Puts programs of conda-forge into `bin` below the folder. They must need no library of another package. */
export async function fetchFromConda(folder: string, packages: string[], programs: string[]): Promise<void> {
  const prefix = join(folder, "programs");
  await installFromConda(prefix, ["--no-deps", ...packages]);
  mkdirSync(join(folder, "bin"));
  for (const name of programs) renameSync(join(prefix, "bin", name), join(folder, "bin", name));
  rmSync(prefix, { recursive: true });
}
