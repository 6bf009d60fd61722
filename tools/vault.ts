import { mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { cached, cachedFolder } from "./cache.ts";
import { onPath, output } from "./command.ts";
import { UserError } from "./errors.ts";

const VERSION = "2.0.1";

/** Exists only after Vault was fetched, and has only the program `bin/vault`. */
export function vaultFolder(): string {
  return cachedFolder("vault", VERSION);
}

export async function fetchVault(): Promise<void> {
  if (!onPath("micromamba"))
    throw new UserError("micromamba is missing, which installs Vault from conda-forge: install it and put it on PATH");
  await cached("vault", VERSION, async (folder) => {
    const root = join(folder, "micromamba");
    const prefix = join(root, "envs", "vault");
    const source = ["--override-channels", "--channel", "conda-forge", `vault==${VERSION}`];
    await output("micromamba", ["create", "--yes", "--root-prefix", root, "--prefix", prefix, ...source], {
      env: { ...process.env, CONDA_PKGS_DIRS: join(root, "pkgs") },
    });
    mkdirSync(join(folder, "bin"));
    renameSync(join(prefix, "bin", "vault"), join(folder, "bin", "vault"));
    rmSync(root, { recursive: true });
  });
}
