import type { HostsSpec } from "../../config";
import type { HostFile, HostFolder } from "./layout";

/** Ends a here-document in a script. */
const END = "PULUMI_ETCD_END";

/**
 * The shell must read all of a script before it runs it: commands would otherwise read the script from standard input.
 */
export function shellScript(lines: string[]): string {
  return ["#!/bin/sh", "set -eu", "umask 077", "main() {", ...lines, "}", "main </dev/null", ""].join("\n");
}

/**
 * Shell function `put PATH MODE OWNER`: writes its standard input to a file atomically. If the disk is full, no part of
 * the file stays behind.
 */
export const PUT = [
  "put() {",
  '  new="$(mktemp "$1.XXXXXX")"',
  '  cat >"$new" || { rm -f "$new"; echo "$1 was not written" >&2; exit 1; }',
  '  chown "$3" "$new"',
  '  chmod "$2" "$new"',
  '  mv -f "$new" "$1"',
  "}",
];

export function putFile(file: HostFile): string[] {
  return putFileUntil(END, file);
}

export function putFileUntil(end: string, { path, mode, owner, content }: HostFile): string[] {
  const text = content.endsWith("\n") ? content : `${content}\n`;
  if (text.split("\n").includes(end)) throw new Error(`${path}: must not contain a line ${end}`);
  return [`put ${quote(path)} ${mode} ${quote(owner)} <<'${end}'`, text + end];
}

export function makeFolder({ path, mode, owner }: HostFolder): string[] {
  return [`mkdir -p ${quote(path)}`, `chown ${quote(owner)} ${quote(path)}`, `chmod ${mode} ${quote(path)}`];
}

/** Creates a system user without a home directory or shell, with options that both Debian's and Red Hat's useradd have. */
export function makeUser({ user, dataDir }: HostsSpec): string[] {
  if (user === "root") return [];
  const make = `useradd --system --user-group --no-create-home --home-dir ${quote(dataDir)} --shell /usr/sbin/nologin`;
  return [`id -u ${quote(user)} >/dev/null 2>&1 || ${make} ${quote(user)}`];
}

/** Quotes a string as a single shell word, if necessary. */
export function quote(text: string): string {
  return /^[A-Za-z0-9_./:@=+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
