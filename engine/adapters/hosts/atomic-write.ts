import { randomUUID } from "node:crypto";
import { posix } from "node:path";
import { type HostFile, putFile, quote } from "../../../manifests";

/**
 * Script lines that replace several files in one directory with a single command, once all of them are on disk. etcd
 * reads a certificate and its key at every handshake, and refuses the connection if they do not match.
 */
export function putTogether(folder: string, files: HostFile[]): string[] {
  const staging = `${folder}/.new-${randomUUID()}`;
  return [
    `staging=${quote(staging)}`,
    `trap 'rm -rf "$staging"' EXIT`,
    'mkdir -p "$staging"',
    ...files.flatMap((file) => putFile({ ...file, path: `${staging}/${posix.basename(file.path)}` })),
    'sync "$staging"/*',
    `mv -f "$staging"/* ${quote(folder)}`,
  ];
}
