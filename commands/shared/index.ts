import { type ParseArgsConfig, parseArgs } from "node:util";
import { legacyHookDecode } from "@exodus/bytes/encoding-lite.js";
import { ConfigError } from "../../config";
import { LockFileError } from "../../construct/lock-file";
import { FileSizeError, readBytes } from "../../construct/read-bytes";

/** An error that the user must fix. The command prints the message without a stack trace. */
export class UserError extends Error {
  override readonly name = "UserError";
}

/** Where a command writes. */
export interface Streams {
  out(text: string): void;
  error(text: string): void;
}

/** Keeps a command running when the reader of its output has gone, as in `| head`. An update must not end halfway for that. */
export function ignoreClosedPipes(): void {
  for (const stream of [process.stdout, process.stderr])
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") throw error;
    });
}

export const STANDARD_STREAMS: Streams = {
  out: (text) => void process.stdout.write(text),
  error: (text) => void process.stderr.write(text),
};

/** Runs a command, and returns its exit code. Errors that the user can correct are printed. */
export async function exitCodeOf(command: Promise<void>, { error: print }: Streams): Promise<number> {
  try {
    await command;
    return 0;
  } catch (error) {
    if (!(error instanceof ConfigError || error instanceof UserError || error instanceof LockFileError)) throw error;
    print(`${error.message}\n`);
    return 1;
  }
}

/** Reads options and other arguments. Throws `UserError` with the usage if there is an unknown option. */
export function readOptions<T extends NonNullable<ParseArgsConfig["options"]>>(
  args: string[],
  usage: string,
  options: T,
) {
  try {
    return parseArgs({ args, allowPositionals: true, options });
  } catch (error) {
    throw new UserError(`${(error as Error).message}\n\n${usage}`);
  }
}

/** Reads a file that the user has named. Windows PowerShell writes UTF-16, and Pulumi accepts it. */
export function readText(path: string, limit: number): string {
  try {
    return legacyHookDecode(readBytes(path, limit));
  } catch (error) {
    throw new UserError(`${path}: ${whyUnread(error)}`);
  }
}

export function whyUnread(error: unknown): string {
  const { message } = error as Error;
  return error instanceof FileSizeError ? `${message}. Shorten it, or name another file` : `cannot be read: ${message}`;
}
