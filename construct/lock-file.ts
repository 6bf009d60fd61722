import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { excessIn, LIMITS, withCode } from "../config";
import { digestOf, type Lock } from "./lock";
import { FileSizeError, readBytes } from "./read-bytes";
import { updateCommand } from "./update-command";

const FORMAT = 1;
const NOTE = "pulumi-etcd-update writes this file. Commit it, and do not edit it.";

/** A lock file that cannot be used. */
export class LockFileError extends Error {
  override readonly name = "LockFileError";

  /** `isDamaged`: whether the file can be rewritten without losing anything. */
  constructor(
    path: string,
    what: string,
    fix: string,
    readonly isDamaged = false,
  ) {
    super(withCode("ETCD_LOCK_FILE", `${path} ${what}. ${fix}`));
  }
}

export function missingLock(path: string): LockFileError {
  const fix = `If the cluster runs, check out the file, or run ${updateCommand("--write-lock")}. Otherwise set \`new: true\` (for pulumi-etcd-synth: --new)`;
  return new LockFileError(path, "does not exist", fix, true);
}

function damaged(path: string, what: string): LockFileError {
  return new LockFileError(path, what, `Run ${updateCommand("--write-lock")}, which writes it from the cluster`, true);
}

/** Undefined if there is no such file. Throws `LockFileError`. */
export function readLock(path: string): Lock | undefined {
  if (!existsSync(path)) return undefined;
  const { note: _, format, digest, ...lock } = parsed(path);
  if (typeof format === "number" && format > FORMAT)
    throw new LockFileError(path, "is from a later release of pulumi-etcd", "Upgrade the package");
  // --write-lock must not overwrite somebody's package.json.
  if (format === undefined && digest === undefined)
    throw new LockFileError(path, "is not a lock file", "Name another file");
  const excess = excessIn(lock, LIMITS.jsonDepth);
  if (excess) throw damaged(path, excess.rule);
  if (digest !== digestOf(lock)) throw damaged(path, "was edited or merged");
  return lock as unknown as Lock;
}

function parsed(path: string): Record<string, unknown> {
  let text = "";
  try {
    text = new TextDecoder("utf-8", { fatal: true }).decode(readBytes(path, LIMITS.lockSize));
    return { ...JSON.parse(text) };
  } catch (error) {
    if (error instanceof FileSizeError) throw new LockFileError(path, error.message, "Name another file");
    if (/^(<{7}|>{7})/m.test(text) && text.includes(NOTE)) throw damaged(path, "has a merge conflict");
    if (error instanceof SyntaxError && (text.trim() === "" || text.includes(NOTE)))
      throw damaged(path, "is not valid JSON");
    if (error instanceof SyntaxError) throw new LockFileError(path, "is not a lock file", "Name another file");
    if ((error as NodeJS.ErrnoException).code === "ERR_ENCODING_INVALID_ENCODED_DATA")
      throw new LockFileError(path, "is not in UTF-8", "Save it in UTF-8, or name another file");
    throw new LockFileError(
      path,
      `cannot be read (${(error as Error).message})`,
      "Correct its path or its permissions",
    );
  }
}

/** Writes atomically, so a killed process leaves either the old file or the new one. */
export function writeLock(path: string, lock: Lock): void {
  const content = { note: NOTE, format: FORMAT, digest: digestOf(lock), ...lock };
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}.tmp`, `${JSON.stringify(content, undefined, 2)}\n`);
    renameSync(`${path}.tmp`, path);
  } catch (error) {
    const fix =
      "Correct its path or its permissions. In a test, use a temporary directory: see docs/gitops.md#test-a-chart";
    throw new LockFileError(path, `cannot be written (${(error as Error).message})`, fix);
  }
}
