import { cached, cachedFolder } from "./cache.ts";
import { onPath } from "./command.ts";
import { fetchFromConda } from "./conda.ts";
import { UserError } from "./errors.ts";

const VERSION = "2.0.1";

/** Exists only after Vault was fetched, and has only the program `bin/vault`. */
export function vaultFolder(): string {
  return cachedFolder("vault", VERSION);
}

export async function fetchVault(): Promise<void> {
  if (!onPath("micromamba"))
    throw new UserError("micromamba is missing, which installs Vault from conda-forge: install it and put it on PATH");
  await cached("vault", VERSION, (folder) => fetchFromConda(folder, [`vault==${VERSION}`], ["vault"]));
}
