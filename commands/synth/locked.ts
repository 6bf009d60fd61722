import { readFileSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { LIMITS, PemError, readCas } from "../../config";
import { LOCKED, lockIdOf } from "../../construct/lock";
import type { LockedSource } from "../../construct/locked-cluster";
import { readBytes } from "../../construct/read-bytes";
import type { KubeObject } from "../../manifests";
import { UserError, whyUnread } from "../shared";
import { rawConfig } from "./stack-file";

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

function casIn(path: string): string {
  try {
    return readCas(readBytes(path, LIMITS.certificateSize));
  } catch (error) {
    throw new UserError(`${path}: ${error instanceof PemError ? error.message : whyUnread(error)}`);
  }
}

/** Deletes the files of objects removed from the lock, which the next apply would recreate. Returns the other files. */
export function deleteRemoved(leftovers: string[], [object]: KubeObject[]): string[] {
  const mark = new RegExp(`^    ${LOCKED}: ${lockIdOf(object)}/`, "m");
  const removed = leftovers.filter((file) => mark.test(readFileSync(file, "utf8")));
  for (const file of removed) rmSync(file);
  return leftovers.filter((file) => !removed.includes(file));
}
