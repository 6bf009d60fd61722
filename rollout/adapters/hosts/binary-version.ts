import { readFile } from "node:fs/promises";
import type { HostsAccess, HostsSpec } from "../../../config";
import { quote } from "../../../manifests";
import { expandHome } from "../home";
import type { Host } from "./host";

/** The version of the etcd that each host would start, by the host's name. Hosts whose binary does not tell are absent. */
export async function binaryVersions(
  hosts: Host[],
  { binary }: HostsSpec,
  upload: HostsAccess["upload"],
): Promise<Record<string, string>> {
  // As nobody, because the file may belong to another user than root.
  const script = `timeout 5 chroot --userspec=65534:65534 / ${quote(binary)} --version 2>/dev/null </dev/null || true\n`;
  const found = await Promise.all(
    hosts.map(async ({ ssh }) => /^etcd Version: (\S+)/m.exec(await ssh.run(script))?.[1]),
  );
  const coming = upload && found.includes(undefined) ? await versionInFile(upload.file) : undefined;
  const entries = hosts.map(({ name }, index) => [name, found[index] ?? coming] as const);
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => entry[1] !== undefined));
}

/** Go lists a program's modules in its file, which may be for another processor than this machine's. */
export async function versionInFile(file: string): Promise<string | undefined> {
  // The upload reports a file that cannot be read.
  const content = await readFile(expandHome(file)).catch(() => Buffer.alloc(0));
  const start = content.indexOf("\ndep\tgo.etcd.io/etcd/api/v3\t");
  return start < 0 ? undefined : /\tv(3\.\d+\.\d+)\s/.exec(content.toString("latin1", start, start + 48))?.[1];
}
