import { mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { output } from "./command.ts";

/** Puts programs of conda-forge into `bin` below the folder. They must need no library of another package. */
export async function fetchFromConda(folder: string, packages: string[], programs: string[]): Promise<void> {
  const root = join(folder, "micromamba");
  const prefix = join(root, "envs", "programs");
  const source = ["--override-channels", "--channel", "conda-forge", "--no-deps", ...packages];
  await output("micromamba", ["create", "--yes", "--root-prefix", root, "--prefix", prefix, ...source], {
    env: { ...process.env, CONDA_PKGS_DIRS: join(root, "pkgs") },
  });
  mkdirSync(join(folder, "bin"));
  for (const name of programs) renameSync(join(prefix, "bin", name), join(folder, "bin", name));
  rmSync(root, { recursive: true });
}
