import { readFileSync, statSync } from "node:fs";
import { sizeText } from "../config";

/** A file is beyond its limit. The message continues a sentence whose subject is the file. */
export class FileSizeError extends Error {}

/** Stops at the limit, also for a device or a pipe, whose size is not known. Throws `FileSizeError` then. */
export function readBytes(path: string, limit: number): Buffer {
  // A buffer of the whole limit for each read would keep the garbage collector busy. The file may grow meanwhile.
  const room = Math.min(2 * statSync(path).size || limit, limit);
  try {
    return readFileSync(path, { buffer: Buffer.allocUnsafe(room) });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_INVALID_ARG_VALUE") throw error;
    throw new FileSizeError(`is larger than the limit of ${sizeText(limit)}`);
  }
}
