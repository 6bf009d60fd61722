import { spawnSync } from "node:child_process";

/** The commit that a report measures. A copy of the sources without Git has none. */
export function measuredCommit(repository: string): string {
  const { status, stdout } = spawnSync("git", ["rev-parse", "--short", "HEAD"], { cwd: repository, encoding: "utf8" });
  return status === 0 ? stdout.trim() : "unknown";
}
