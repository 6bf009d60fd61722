import { join } from "node:path";
import { cached, cachedFolder } from "./cache.ts";
import { onPath } from "./command.ts";
import { installFromConda } from "./conda.ts";
import { UserError } from "./errors.ts";

const VERSION = "3.4.3";
const PACKAGES = [`argocd-cli==${VERSION}`, "redis-server==8.8.0"];

export function argoCdFolder(): string {
  return cachedFolder("argocd", VERSION);
}

/** Has `bin/argocd`, which is also each of Argo CD's servers, and `bin/redis-server`. */
export function argoCdPrefix(folder = argoCdFolder()): string {
  return join(folder, "programs");
}

export async function fetchArgoCd(): Promise<void> {
  if (!onPath("micromamba"))
    throw new UserError(
      "micromamba is missing, which installs Argo CD from conda-forge: install it and put it on PATH",
    );
  await cached("argocd", VERSION, (folder) => installFromConda(argoCdPrefix(folder), PACKAGES));
}
