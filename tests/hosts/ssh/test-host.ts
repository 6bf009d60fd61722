import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createConnection } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { utils } from "ssh2";
import type { HostAccess } from "../../../config/types";
import { eventually, findEtcd, kill } from "../../integration/adapters/etcd/etcd-process";
import { freePort } from "../../integration/adapters/etcd/free-port";

const HERE = __dirname;

/** Folder with an SSH server: `/` if one is installed, else the folder in PULUMI_ETCD_TEST_PROGRAMS. */
function findSshd(): string | undefined {
  return folderWith("usr/sbin/sshd");
}

function folderWith(program: string): string | undefined {
  const folders = ["/", process.env.PULUMI_ETCD_TEST_PROGRAMS ?? "/"];
  return folders.find((root) => existsSync(join(root, program)));
}

/** Path of a program of OpenSSH's client, such as `ssh-agent`. */
export function findSshProgram(name: string): string {
  const path = `usr/bin/${name}`;
  return join(folderWith(path) ?? "/", path);
}

/** Why this machine cannot run test hosts; undefined if it can. */
function missing(): string | undefined {
  if (!findEtcd()) return "no etcd binary on PATH or in ETCD_BINARY";
  if (!findSshd()) return "no sshd on this machine: `make test-hosts` fetches one";
  const able = spawnSync("unshare", ["--mount", "--pid", "--fork", "--mount-proc", "true"]).status === 0;
  return able ? undefined : "creating namespaces needs root and CAP_SYS_ADMIN";
}

/** `describe`; skipped, with the reason in the title, if this machine cannot run test hosts. */
export function describeWithHosts(name: string, body: () => void): void {
  const reason = missing();
  if (!reason) describe(name, body);
  else describe.skip(`${name} [skipped: ${reason}]`, body);
}

/**
 * A host in namespaces of this machine. It has copies of the files under /etc, /usr and /var, and an SSH server on a
 * loopback port. Its processes end with it. There is no systemd: `systemctl` sends requests to a small supervisor that
 * reads the unit files.
 */
export class TestHost {
  readonly folder = mkdtempSync(join(tmpdir(), "etcd-host-"));
  readonly hostKeys = { ed25519: keyPair("ed25519"), ecdsa: keyPair("ecdsa"), rsa: keyPair("rsa") };
  /** Further lines for the configuration of the SSH server. */
  sshd: string[] = [];
  readonly clientKeyFile = join(this.folder, "id");
  #process: ChildProcess | undefined;
  #log = "";
  port = 0;

  constructor(
    readonly name: string,
    readonly address: string,
  ) {
    const user = keyPair("ed25519");
    writeFileSync(this.clientKeyFile, user.private, { mode: 0o600 });
    mkdirSync(join(this.folder, "ssh"));
    for (const [type, pair] of Object.entries(this.hostKeys))
      writeFileSync(join(this.folder, "ssh", `host_${type}`), pair.private, { mode: 0o600 });
    writeFileSync(join(this.folder, "ssh", "authorized_keys"), user.public);
  }

  /** The SSH settings for this host, with its host key. */
  get access(): HostAccess {
    const { name, port, clientKeyFile } = this;
    return {
      name,
      host: this.address,
      port,
      user: "root",
      privateKeyFile: clientKeyFile,
      hostKey: this.hostKeys.ed25519.public,
    };
  }

  async start(): Promise<void> {
    this.port ||= await freePort();
    const root = findSshd()!;
    writeFileSync(join(this.folder, "ssh", "config"), this.#sshdConfig());
    const libraries = ["usr/lib", "lib"].map((each) => join(root, each, "x86_64-linux-gnu")).join(":");
    const init = [join(HERE, "init.sh"), this.folder, process.execPath, HERE, join(root, "usr/sbin/sshd"), findEtcd()!];
    const child = spawn("unshare", ["--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", ...init], {
      env: {
        PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        LD_LIBRARY_PATH: root === "/" ? "" : libraries,
      },
      stdio: ["pipe", "ignore", "pipe"],
    });
    child.stderr?.on("data", (chunk: Buffer) => {
      this.#log = (this.#log + chunk).slice(-4000);
    });
    this.#process = child;
    await eventually(() => this.#answers()).catch((error: Error) => {
      throw new Error(`${this.name}: ${error.message}\n${this.#log}`);
    });
  }

  /** Kills every process of the host, like a power cut. Its file system is lost. */
  async stop(): Promise<void> {
    const child = this.#process;
    this.#process = undefined;
    const init = child && this.#init(child);
    if (!init) return kill(child);
    // The first process can be reaped, and its parent ends, only when all other processes of the host have.
    const ended = once(child, "exit");
    process.kill(Number(init), "SIGKILL");
    await ended;
  }

  async remove(): Promise<void> {
    await this.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Runs a command on the host and returns its output. */
  inside(command: string): string {
    const init = this.#init(this.#process!);
    return execFileSync("nsenter", ["--mount", "--pid", "--target", init, "sh", "-c", command], { encoding: "utf8" });
  }

  #init({ pid }: ChildProcess): string {
    return childrenOf(pid).trim().split(" ")[0]!;
  }

  #answers(): Promise<void> {
    return new Promise((resolve, reject) => {
      const socket = createConnection({ host: this.address, port: this.port });
      socket.on("error", reject);
      socket.on("data", () => {
        socket.destroy();
        resolve();
      });
    });
  }

  #sshdConfig(): string {
    const ssh = join(this.folder, "ssh");
    return [
      `ListenAddress ${this.address}:${this.port}`,
      ...Object.keys(this.hostKeys).map((type) => `HostKey ${ssh}/host_${type}`),
      `AuthorizedKeysFile ${ssh}/authorized_keys`,
      "PermitRootLogin prohibit-password",
      "PasswordAuthentication no",
      "StrictModes no",
      "UsePAM no",
      "PidFile none",
      "MaxStartups 100",
      ...this.sshd,
      "",
    ].join("\n");
  }
}

/** Empty if the process is gone. */
function childrenOf(pid: number | undefined): string {
  try {
    return readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8");
  } catch {
    return "";
  }
}

export function testHosts(...addresses: string[]): TestHost[] {
  return addresses.map((address, i) => new TestHost(`etcd-${i}`, address));
}

export function keyPair(type: "ed25519" | "ecdsa" | "rsa"): { private: string; public: string } {
  if (type === "rsa") return utils.generateKeyPairSync(type, { bits: 2048 });
  if (type === "ecdsa") return utils.generateKeyPairSync(type, { bits: 256 });
  const pair = utils.generateKeyPairSync(type);
  // One of 200 Ed25519 keys that ssh2 makes is malformed.
  return utils.parseKey(pair.private) instanceof Error ? keyPair(type) : pair;
}
