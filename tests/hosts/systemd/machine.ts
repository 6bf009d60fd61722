import { type ChildProcess, execFile, execFileSync, spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  chmodSync,
  constants,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createConnection } from "node:net";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import type { HostAccess } from "../../../config/types";
import { eventually, findEtcd, kill } from "../../integration/adapters/etcd/etcd-process";
import { keyPair } from "../ssh/test-host";

/** A loaded computer starts a machine in seconds, not at once. */
const BOOT_MS = 120_000;

/** How long a service may take to end after its fault. */
const CRASH_MS = 60_000;

/** `make test-systemd` sets it, and gives the tests a network of their own. */
const image = process.env.PULUMI_ETCD_MACHINE_IMAGE;

/** `describe`; skipped outside of `make test-systemd`. */
export function describeWithMachines(name: string, body: () => void): void {
  const lack = !image ? "use `make test-systemd`" : findEtcd() ? undefined : "no etcd binary in ETCD_BINARY";
  const withNetwork = () => {
    beforeAll(makeNetwork);
    body();
  };
  // Jest also calls the body of a skipped `describe`, which would make disks for the machines.
  if (lack) describe.skip(`${name} [skipped: ${lack}]`, () => test.todo("runs on machines"));
  else describe(name, withNetwork);
}

/** The network between the machines and the tests. It ends with the tests. Several test files may make it at once. */
function makeNetwork(): void {
  const ip = (...args: string[]) => spawnSync(join(image!, "bin/ip"), args, { encoding: "utf8" });
  const commands = ["link set lo up", "link add machines type bridge", "address add 10.213.0.1/24 dev machines"];
  for (const command of [...commands, "link set machines up"]) {
    const { status, stderr } = ip(...command.split(" "));
    if (status !== 0 && !/exists|already assigned/.test(stderr)) throw new Error(`ip ${command}: ${stderr}`);
  }
}

/**
 * A Debian machine whose process 1 is systemd, as a container of `systemd-nspawn`, with its own network interface and
 * disk. `debian` may run everything with sudo, `clerk` only with a password.
 */
export class Machine {
  readonly folder = mkdtempSync(join(tmpdir(), "etcd-machine-"));
  readonly clientKeyFile = join(this.folder, "id");
  /** User for the SSH login. */
  user: "debian" | "clerk" = "debian";
  readonly #hostKey = keyPair("ed25519");
  #process: ChildProcess | undefined;
  #log = "";

  constructor(
    readonly name: string,
    readonly address: string,
  ) {
    const client = keyPair("ed25519");
    writeFileSync(this.clientKeyFile, client.private, { mode: 0o600 });
    for (const name of ["root", "work"]) mkdirSync(join(this.folder, name));
    this.write("/etc/hostname", `${name}\n`);
    // sudo looks its host up.
    this.write("/etc/hosts", `127.0.0.1 localhost\n127.0.1.1 ${name}\n`);
    this.write("/etc/machine-id", `${randomBytes(16).toString("hex")}\n`);
    this.write("/etc/ssh/ssh_host_ed25519_key", this.#hostKey.private, 0o600);
    this.write("/etc/ssh/authorized_keys", client.public);
    this.write("/etc/ssh/sshd_config.d/keys.conf", "AuthorizedKeysFile /etc/ssh/authorized_keys\n");
    this.write("/etc/systemd/network/10-host0.network", `[Match]\nName=host0\n[Network]\nAddress=${address}/24\n`);
  }

  /** The SSH settings for this machine, with its host key. */
  get access(): HostAccess {
    const { name, address: host, user, clientKeyFile: privateKeyFile } = this;
    return { name, host, port: 22, user, privateKeyFile, hostKey: this.#hostKey.public };
  }

  get isOn(): boolean {
    return this.#process !== undefined;
  }

  /** Writes a file to the disk of a machine that is off. */
  write(path: string, content: string, mode = 0o644): void {
    const file = join(this.folder, "written", path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content, { mode });
  }

  /** Copies a program to the disk of a machine that is off. */
  install(path: string, program: string): void {
    this.write(path, "");
    const file = join(this.folder, "written", path);
    copyFileSync(program, file, constants.COPYFILE_FICLONE);
    chmodSync(file, 0o755);
  }

  /** Every file that was written since the machine was made, with size and time, apart from logs. */
  get changes(): string {
    const folders = ["etc", "usr", "home", "root", "var/lib/etcd"].map((each) => join(this.folder, "written", each));
    return spawnSync("find", [...folders, "-printf", "%p %M %U %s %T@\\n"], { encoding: "utf8" }).stdout;
  }

  async start(): Promise<void> {
    // The interface of a machine that was killed lives as long as its connections.
    spawnSync(join(image!, "bin/ip"), ["link", "delete", `vb-${this.name}-${process.env.JEST_WORKER_ID ?? 1}`]);
    const ends = ["--pdeathsig", "KILL", "unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
    const run = ["sh", join(__dirname, "machine.sh"), image!, this.folder, this.name];
    const child = spawn("setpriv", [...ends, ...run], { stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => {
        this.#log = (this.#log + chunk).slice(-4000);
      });
    }
    this.#process = child;
    await this.#answers();
  }

  /** Ends every process of the machine, like a power cut. Its disk stays. */
  async stop(): Promise<void> {
    const child = this.#process;
    this.#process = undefined;
    await kill(child);
  }

  async reboot(): Promise<void> {
    // Watched from outside: the shutdown stops every process inside, and a stopped nsenter would block it.
    const before = this.#systemd();
    this.inside("systemctl reboot");
    await eventually(async () => {
      if (["", before].includes(this.#systemd())) throw new Error(`${this.name} has not ended`);
    }, BOOT_MS);
    await this.#answers();
  }

  async remove(): Promise<void> {
    await this.stop();
    const cgroups = ["", "systemd", "unified"].map((each) => join("/sys/fs/cgroup", each, basename(this.folder)));
    // The last processes may still be ending.
    await eventually(async () => {
      const { stderr } = spawnSync("find", [...cgroups, "-depth", "-type", "d", "-exec", "rmdir", "{}", ";"]);
      if (/busy/.test(String(stderr))) throw new Error(String(stderr));
    });
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Runs a command as root on the machine and returns its output. */
  inside(command: string): string {
    const options = { encoding: "utf8", maxBuffer: 2 ** 26, stdio: ["ignore", "pipe", "pipe"] };
    return execFileSync("nsenter", this.#entering(command), options);
  }

  /** Like `inside`, but other work goes on meanwhile. */
  async insideAsync(command: string): Promise<string> {
    return (await promisify(execFile)("nsenter", this.#entering(command))).stdout;
  }

  #entering(command: string): string[] {
    return ["--all", "--target", this.#systemd(), "sh", "-c", command];
  }

  /** Waits until a service has ended with an error, and systemd waits before it starts it again. */
  async crashed(service: string): Promise<void> {
    await eventually(async () => {
      const state = this.inside(`systemctl show ${service} --value --property=SubState`).trim();
      if (state !== "auto-restart") throw new Error(`${this.name}: ${service} is ${state}`);
    }, CRASH_MS);
  }

  /** The machine's process 1, as this computer numbers it: below `unshare`, the script and `systemd-nspawn`. */
  #systemd(): string {
    let pid = String(this.#process?.pid);
    for (const _ of ["script", "nspawn", "systemd"]) {
      pid = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim().split(" ")[0] ?? "";
    }
    return pid;
  }

  async #answers(): Promise<void> {
    await eventually(() => this.#greeting(), BOOT_MS).catch((error: Error) => {
      throw new Error(`${this.name}: ${error.message}\n${this.#log}`);
    });
  }

  #greeting(): Promise<void> {
    return new Promise((resolve, reject) => {
      const socket = createConnection({ host: this.address, port: 22, timeout: 2000 });
      socket.on("timeout", () => socket.destroy(new Error("no answer from the SSH server")));
      socket.on("error", reject);
      socket.on("data", () => {
        socket.destroy();
        resolve();
      });
    });
  }
}

/** Test files that run at the same time have machines with other addresses. */
export function machines(count: number): Machine[] {
  const first = 10 * Number(process.env.JEST_WORKER_ID ?? 1) + 1;
  return Array.from({ length: count }, (_, i) => new Machine(`etcd-${i}`, `10.213.0.${first + i}`));
}
