import { z } from "zod";
import { UserError } from "../shared";
import type { Span } from "./model";

const line = z.object({
  at: z.union([z.number(), z.iso.datetime({ offset: true }).transform((text) => Date.parse(text))]),
  ms: z.number(),
  ok: z.boolean().default(true),
});

/** One write of a client. */
export interface Write {
  /** When it was started, in milliseconds since 1970. */
  at: number;
  /** The time until it was acknowledged or failed. */
  ms: number;
  ok: boolean;
}

/** The writes of a log that were started during an operation. */
export function writesDuring({ from, to }: Span, text: string, file: string): Write[] {
  const writes = read(text, file).filter(({ at }) => at >= from && at <= to);
  if (writes.length > 0) return writes;
  const [start, end] = [from, to].map((at) => new Date(at).toISOString());
  throw new UserError(`${file}: no write was started during the operation, from ${start} to ${end}`);
}

/** The longest duration. A long log would exceed the argument limit of `Math.max`. */
export function slowest(writes: Write[]): number {
  return writes.reduce((longest, { ms }) => Math.max(longest, ms), 0);
}

/** JSON lines. Fields that are not needed are ignored. */
function read(text: string, file: string): Write[] {
  const lines = text.split("\n");
  // A client that is still running, or was killed, leaves half a line at the end.
  if (lines.at(-1) !== "" && !isJson(lines.at(-1)!)) lines.pop();
  return lines.flatMap((each, index) => {
    if (each.trim() === "") return [];
    const parsed = line.safeParse(isJson(each) ? JSON.parse(each) : undefined);
    if (parsed.success) return [parsed.data];
    throw new UserError(`${file}:${index + 1}: a write must look like {"at": "2026-01-31T12:00:00Z", "ms": 12}`);
  });
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
