import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { UserError } from "./errors.ts";
import { report } from "./progress.ts";

/** Everything that is built or fetched, shared by all clones of the repository. */
export const cacheRoot = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "pulumi-etcd");

export function hash(...parts: (string | Buffer)[]): string {
  const sum = createHash("sha256");
  for (const part of parts) {
    sum.update(`${part.length}:`).update(part); // the length distinguishes ("ab", "c") from ("a", "bc")
  }
  return sum.digest("hex").slice(0, 20);
}

/** Hash of the names and contents of all files in a folder. */
export function hashFolder(folder: string): string {
  const names = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory() && !entry.name.startsWith("."))
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
  return hash(...names.flatMap((name) => [name.slice(folder.length), readFileSync(name)]));
}

export function cachedFolder(name: string, key: string): string {
  return join(cacheRoot, `${name}-${key}`);
}

/**
 * Returns the folder for `name` and `key`. If it does not exist, `fill` creates its content in a temporary folder,
 * which is renamed when it is complete. A lock keeps two processes from doing the same work.
 */
export async function cached(name: string, key: string, fill: (folder: string) => Promise<void>): Promise<string> {
  const folder = cachedFolder(name, key);
  if (existsSync(folder)) return folder;
  mkdirSync(cacheRoot, { recursive: true });
  const unlock = await lock(`${folder}.lock`, name);
  try {
    if (existsSync(folder)) return folder;
    const temporary = `${folder}.part`;
    rmSync(temporary, { recursive: true, force: true });
    mkdirSync(temporary);
    await fill(temporary);
    renameSync(temporary, folder);
    return folder;
  } finally {
    unlock();
  }
}

/**
 * Takes the lock on a file; returns a function that releases it. `flock` holds the lock as long as its command runs,
 * here a `cat` that ends when this process closes the pipe or dies.
 */
export async function lock(file: string, what: string): Promise<() => void> {
  const holder = spawn("flock", [file, "sh", "-c", "echo locked; exec cat"], { stdio: ["pipe", "pipe", "inherit"] });
  const notice = setTimeout(() => report(`${what}: waiting for another process that is working on it`), 1000);
  try {
    await new Promise((resolve, reject) => {
      holder.stdout.once("data", resolve);
      holder.once("error", () => reject(new UserError("flock could not be started: install the package util-linux")));
      holder.once("exit", (code) =>
        reject(new UserError(`${file} could not be locked: flock ended with code ${code}`)),
      );
    });
  } finally {
    clearTimeout(notice);
  }
  return () => holder.stdin.end();
}
