import { readFileSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { LOCKED, lockIdOf } from "../../construct/lock";
import type { LockedSource } from "../../construct/locked-cluster";
import type { KubeObject } from "../../manifests";
import { rawConfig } from "./stack-file";
import { casIn } from "./trusted-cas";

interface Options {
  lock: string;
  ca?: string | undefined;
  "no-validate"?: boolean | undefined;
}

export function stackSource(path: string, { lock, ca, "no-validate": skips }: Options): LockedSource {
  return {
    lock: resolve(lock),
    config: rawConfig(path),
    ca: ca === undefined ? undefined : casIn(ca),
    validate: !skips,
  };
}

/** Deletes the files of objects removed from the lock, which the next apply would recreate. Returns the other files. */
export function deleteRemoved(leftovers: string[], [object]: KubeObject[]): string[] {
  const mark = new RegExp(`^    ${LOCKED}: ${lockIdOf(object)}/`, "m");
  const removed = leftovers.filter((file) => mark.test(readFileSync(file, "utf8")));
  for (const file of removed) rmSync(file);
  return leftovers.filter((file) => !removed.includes(file));
}
