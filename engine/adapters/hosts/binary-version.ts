import { readFile } from "node:fs/promises";
import type { HostsAccess, HostsSpec } from "../../../config";
import { quote } from "../../../manifests";
import { expandHome } from "../home";
import type { Host } from "./host";

/** The etcd version that each host would start, by host name. Omits hosts whose binary reports no version. */
export async function binaryVersions(
  hosts: Host[],
  { binary }: HostsSpec,
  upload: HostsAccess["upload"],
): Promise<Record<string, string>> {
  // Run the binary as `nobody`, because a user other than root may own the file.
  const script = `timeout 5 chroot --userspec=65534:65534 / ${quote(binary)} --version 2>/dev/null </dev/null || true\n`;
  const found = await Promise.all(
    hosts.map(async ({ ssh }) => /^etcd Version: (\S+)/m.exec(await ssh.run(script))?.[1]),
  );
  const coming = upload && found.includes(undefined) ? await versionInFile(upload.file) : undefined;
  const entries = hosts.map(({ name }, index) => [name, found[index] ?? coming] as const);
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => entry[1] !== undefined));
}

/** Reads the version from the module list that Go embeds, because the binary may be for another CPU architecture. */
export async function versionInFile(file: string): Promise<string | undefined> {
  // Ignore an unreadable file here, because the upload reports it.
  const content = await readFile(expandHome(file)).catch(() => Buffer.alloc(0));
  const start = content.indexOf("\ndep\tgo.etcd.io/etcd/api/v3\t");
  return start < 0 ? undefined : /\tv(3\.\d+\.\d+)\s/.exec(content.toString("latin1", start, start + 48))?.[1];
}
