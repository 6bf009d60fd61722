import { readFileSync } from "node:fs";
import { sizeText } from "../config";

/** A file is beyond its limit. The message continues a sentence whose subject is the file. */
export class FileSizeError extends Error {}

/** Stops at the limit, also for a device or a pipe, whose size is not known. Throws `FileSizeError` then. */
export function readBytes(path: string, limit: number): Buffer {
  try {
    return readFileSync(path, { buffer: Buffer.allocUnsafe(limit) });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_INVALID_ARG_VALUE") throw error;
    throw new FileSizeError(`is larger than the limit of ${sizeText(limit)}`);
  }
}
