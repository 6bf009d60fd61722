import { createHash, createHmac } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { utils } from "ssh2";
import type { SshAccess } from "../../../config";
import { expandHome } from "../home";

/** The signature algorithms of a key type, where their names differ from the type's. */
const ALGORITHMS: Record<string, string[]> = { "ssh-rsa": ["rsa-sha2-512", "rsa-sha2-256"] };

/** Key types that `ssh2` supports, best first. */
const KNOWN_TYPES = ["ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "ssh-rsa"];

/** The key that a host must have. It is known before anything is sent to the host. */
export interface ExpectedKey {
  /** Why a key, in SSH wire format, is not the host's key. Undefined if it is. */
  rejection(key: Buffer): string | undefined;
  /** Algorithms to request, so that a host with several keys uses the known one. Absent: all algorithms. */
  algorithms?: string[];
}

/** @throws Error if no key of the host is known: an unknown key is never accepted. */
export function expectedKey(access: SshAccess): ExpectedKey {
  const { hostKey } = access;
  if (hostKey?.startsWith("SHA256:")) return pinnedFingerprint(hostKey);
  if (hostKey !== undefined) return oneOf([hostKey.trim().split(/\s+/)[1] ?? ""], "the config has another key");
  const file = expandHome(access.knownHosts ?? "~/.ssh/known_hosts");
  const hint =
    "Add the key to that file (compare the output of `ssh-keyscan HOST | ssh-keygen -lf -` with that of `ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub` on the host), or set hosts[].ssh.hostKey";
  if (!existsSync(file)) throw new Error(`the host's key is not known: ${file} does not exist. ${hint}`);
  const { keys, revoked, certified } = knownKeys(readFileSync(file, "utf8"), access.host, access.port);
  if (keys.length === 0) {
    const found = certified
      ? `${file} has only a @cert-authority line for ${nameOf(access)}, and host certificates are not supported`
      : `${file} has no line for ${nameOf(access)}`;
    throw new Error(`the host's key is not known: ${found}. ${hint}`);
  }
  const expected = oneOf(keys, `${file} has another key`);
  const rejection = (key: Buffer) =>
    revoked.includes(key.toString("base64")) ? `${describe(key)} is revoked in ${file}` : expected.rejection(key);
  return { ...expected, rejection };
}

function pinnedFingerprint(pinned: string): ExpectedKey {
  const wanted = pinned.replace(/=+$/, "");
  return {
    rejection: (key) =>
      fingerprint(key) === wanted ? undefined : `its key is ${describe(key)}, but the config has ${wanted}`,
  };
}

/** @param keys In base64. */
function oneOf(keys: string[], otherwise: string): ExpectedKey {
  const types = keys.map((key) => typeOf(Buffer.from(key, "base64")));
  const algorithms = KNOWN_TYPES.filter((type) => types.includes(type)).flatMap((type) => ALGORITHMS[type] ?? [type]);
  return {
    rejection: (key) =>
      keys.includes(key.toString("base64")) ? undefined : `its key is ${describe(key)}, but ${otherwise}`,
    ...(algorithms.length > 0 && { algorithms }),
  };
}

function describe(key: Buffer): string {
  return `${typeOf(key)} ${fingerprint(key)}`;
}

function fingerprint(key: Buffer): string {
  return `SHA256:${createHash("sha256").update(key).digest("base64").replace(/=+$/, "")}`;
}

function typeOf(key: Buffer): string {
  const parsed = utils.parseKey(key);
  return parsed instanceof Error ? "unsupported" : parsed.type;
}

function nameOf({ host, port }: Pick<SshAccess, "host" | "port">): string {
  return port === 22 ? host : `[${host}]:${port}`;
}

/**
 * The keys of a host in a known_hosts file, in base64 (format: sshd(8), SSH_KNOWN_HOSTS FILE FORMAT). `certified`: the
 * file has a CA for the host's certificates.
 */
function knownKeys(text: string, host: string, port: number) {
  const name = nameOf({ host, port });
  const found = { keys: [] as string[], revoked: [] as string[], certified: false };
  for (const line of text.split("\n")) {
    const fields = line.trim().split(/\s+/);
    const marker = fields[0]?.startsWith("@") ? fields.shift() : undefined;
    const [hosts = "", type = "", key = ""] = fields;
    if (hosts.startsWith("#") || type === "" || !matches(hosts, name)) continue;
    if (marker === "@revoked") found.revoked.push(key);
    else if (marker === "@cert-authority") found.certified = true;
    else if (marker === undefined) found.keys.push(key);
  }
  return found;
}

function matches(patterns: string, name: string): boolean {
  if (patterns.startsWith("|1|")) return isHashed(patterns, name);
  const list = patterns.split(",");
  if (list.some((pattern) => pattern.startsWith("!") && fits(pattern.slice(1), name))) return false;
  return list.some((pattern) => fits(pattern, name));
}

function isHashed(entry: string, name: string): boolean {
  const [, , salt = "", hash = ""] = entry.split("|");
  return createHmac("sha1", Buffer.from(salt, "base64")).update(name).digest("base64") === hash;
}

function fits(pattern: string, name: string): boolean {
  const source = RegExp.escape(pattern).replaceAll("\\*", ".*").replaceAll("\\?", ".");
  return new RegExp(`^${source}$`, "i").test(name);
}
