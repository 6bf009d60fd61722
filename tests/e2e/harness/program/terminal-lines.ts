import type { CommandResult } from "./command";

const DIAGNOSTICS = /^Diagnostics:\n(?: .*\n|\n)*/gm;

/** The resources that change, once each. A log has a row for each message and each state of a resource. */
export function resourceRows(preview: string): string[] {
  const rows = preview.matchAll(/^ (?:[+~-] |\+-) (\S+:\S+ \S+) (?:create|update|replace|delete)\b/gm);
  return [...new Map([...rows].map(([row, resource]) => [resource, row])).values()];
}

/** The messages of this package, below the names of their resources. */
export function messageLines(preview: string): string[] {
  const blocks = (preview.match(DIAGNOSTICS)?.[0] ?? "").match(/^ {2}\S*\betcd:\S+ \(.*\):\n(?: {4}.*\n)*/gm);
  return blocks?.join("\n").trimEnd().split("\n") ?? [];
}

/** Joins the lines of wrapped messages, so that tests find a phrase wherever it was broken. */
export function unwrapped(printed: string): string {
  const join = (message: string): string => message.replace(/\n +/g, " ");
  return printed.replace(DIAGNOSTICS, (all) => all.replace(/^( {4,})\S.*(?:\n\1 {4}.*)+/gm, join));
}

export function withUnwrapped(result: CommandResult): CommandResult {
  return { ...result, stdout: unwrapped(result.stdout), asPrinted: result.stdout };
}
