import type { ExitCause, ProgramExit } from "../ports";

/** The log levels of messages that explain why etcd exited. */
const ERROR_LEVELS = new Set(["fatal", "panic", "error"]);

/**
 * Why a container exited, from its termination message. That message is the end of the container's log, where etcd's
 * last error gives the reason. The result starts with a colon and a space, or is empty if there is no message.
 */
export function exitReason(message: string | undefined): string {
  const text = message?.trim();
  if (!text) return "";
  return `: ${lastError(text) ?? text}`;
}

/** Like `exitReason`, but a single line for display. Empty if the log contains only etcd's routine messages. */
export function exitLine(log = ""): string {
  const lines = log.trim().split("\n");
  // Go prints the usage text after an invalid flag.
  const line = lastError(log) ?? lines.find((each) => WRONG_FLAG.test(each)) ?? lastWords(lines.at(-1)!);
  return line ? `: ${line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}...` : line}` : "";
}

const WRONG_FLAG = /^(flag provided but not defined|flag needs an argument|invalid (boolean )?value)/;
const LONGEST_LINE = 300;

/** etcd logs some of its reasons for exiting as warnings. */
function lastWords(line: string): string | undefined {
  return /^\{|\}$/.test(line) ? errorLine(line.replace('"level":"warn"', '"level":"fatal"')) : line.trim();
}

/** The last error in the tail of etcd's log, or undefined if there is none. */
export function lastError(log: string): string | undefined {
  return log.trim().split("\n").map(errorLine).findLast(Boolean);
}

function errorLine(line: string): string | undefined {
  // Go prints `panic:` or `fatal error:` before the stack trace; etcd's own log line about the panic may be cut off.
  // systemd logs `Failed` if it cannot start etcd at all.
  if (/^(panic|fatal error): |^\S+\.service: Failed /.test(line)) return line;
  try {
    const { level, msg, error } = JSON.parse(line) as { level?: string; msg?: string; error?: string };
    return ERROR_LEVELS.has(level ?? "") ? [msg, error].filter(Boolean).join(": ") : undefined;
  } catch {
    // Some lines are not from etcd's log, and the first line may be cut off.
    return undefined;
  }
}

const CAUSES: [RegExp, ExitCause][] = [
  [/has already been bootstrapped|tocommit\(\d+\) is out of range/, "lost-data"],
  [/cannot fetch cluster info from peer urls|couldn't find local name/, "not-joined"],
  [/unmarshal should never fail/, "log-of-3.5"],
  [/disallowed (custom content in v2store|v2 WAL)/, "v2-data"],
  [/invalid downgrade/, "older-than-cluster"],
  [/incompatible with current running cluster/, "incompatible-version"],
  [/no space left on device/, "full-volume"],
  [/found data inconsistency with peers/, "data-differs"],
];

/** Why etcd exited, from the tail of its log. */
export function exitCause(log: string | undefined): ExitCause {
  const reason = exitReason(log);
  return CAUSES.find(([pattern]) => pattern.test(reason))?.[1] ?? "other";
}

/** Classifies the failure of a program that takes, restores or tests a snapshot. */
export function programExit(code: number, reason: string): ProgramExit {
  const exit = { code, reason };
  if (reason.includes("no space left")) return { ...exit, cause: "no-space" };
  // An exit code of 126 or higher means that the program was killed or never ran.
  if (
    code >= 126 ||
    /quota exceeded|permission denied|read-only file system|out of memory|cannot allocate/.test(reason)
  )
    return { ...exit, cause: "surroundings" };
  if (exitCause(reason) === "not-joined") return { ...exit, cause: "no-log" };
  if (reason.includes("expected sha256")) return { ...exit, cause: "wrong-checksum" };
  return reason.includes("missing hash") ? { ...exit, cause: "no-checksum" } : exit;
}
