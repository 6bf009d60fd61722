import { readdirSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../cluster/environment";
import { runCommand, tail, yielding } from "./command";

export const INSTALL_MS = 300_000;

/** Runs a step of an installation, and returns its stdout. Throws if it fails. */
export async function installStep(command: string[], cwd: string, env: NodeJS.ProcessEnv): Promise<string> {
  const { code, stdout, stderr } = await runCommand(yielding(command), { cwd, env, timeoutMs: INSTALL_MS });
  if (code !== 0) throw new Error(`${command.join(" ")} failed:\n${tail(stdout + stderr)}`);
  return stdout;
}

/** Packs the result of `make build` into a folder; returns the archive's path. */
export async function pack(folder: string, env: NodeJS.ProcessEnv): Promise<string> {
  await installStep(["npm", "pack", "--ignore-scripts", "--pack-destination", folder], repository, env);
  return join(folder, readdirSync(folder).find((file) => file.endsWith(".tgz"))!);
}
