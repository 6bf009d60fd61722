import { homedir } from "node:os";
import { join } from "node:path";

/** Replaces a leading `~/` of a path with the user's home directory. */
export function expandHome(path: string, env: NodeJS.ProcessEnv = process.env): string {
  return path.startsWith("~/") ? join(env.HOME || homedir(), path.slice(2)) : path;
}
