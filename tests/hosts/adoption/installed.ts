import { execFile, spawn } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { eventually, findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { Machine } from "../systemd/machine";
import type { Layout } from "./layouts";
import { Pki } from "./pki";

export const PASSWORD = "k7 'Qz\"$(x)\\9f";

/** The names in the PKI of a CA file and of a certificate. Without them, a client uses plaintext. */
export type Files = { ca: string; leaf?: string } | undefined;

function programOf({ release }: Layout, tool: string): string {
  const etcd = { "3.5": process.env.ETCD_BINARY_3_5, "3.6": process.env.ETCD_BINARY_3_6, "3.7": findEtcd() }[release]!;
  return etcd.replace(/etcd([^/]*)$/, `${tool}$1`);
}

/** A running cluster with one of the layouts, and its clients. */
export class Installed {
  readonly pki = new Pki(mkdtempSync(join(tmpdir(), "etcd-pki-")));
  readonly machines: Machine[];
  readonly names: string[];
  /** The files that clients have from the installer. */
  readonly files: Files;
  private user: string[] = [];

  constructor(readonly layout: Layout) {
    const first = 10 * Number(process.env.JEST_WORKER_ID ?? 1) + 101;
    this.machines = layout.hosts.map((name, index) => new Machine(name, `10.213.0.${first + index}`));
    this.names = layout.members ?? layout.hosts;
    this.files = layout.hasTls ? { ca: "ca", leaf: "app" } : undefined;
  }

  /** Starts the members, and writes the key `order`. */
  async start(): Promise<void> {
    const { layout, machines, pki } = this;
    pki.issue("ca");
    pki.issue("app", { by: "ca", usages: "clientAuth" });
    for (const machine of machines) {
      for (const tool of ["etcd", "etcdctl", "etcdutl"])
        machine.install(`${layout.programs ?? "/usr/local/bin"}/${tool}`, programOf(layout, tool));
    }
    this.written = machines.map((machine) => layout.files(this.siteOf(machine)));
    await Promise.all(machines.map((machine) => machine.start()));
    for (const machine of machines) this.runInstaller(machine);
    await eventually(() => this.etcdctl(0, this.files, "put", "order", "paid"), 90_000);
    await this.expectServing(this.files);
    if (layout.hasPasswords) await this.enablePasswords();
  }

  /** The installer's files, for each machine. */
  written: Record<string, string>[] = [];

  /** Writes the files, and restarts etcd unless told not to. */
  runInstaller(machine: Machine, restarts = true): void {
    for (const [path, content] of Object.entries(this.written[this.machines.indexOf(machine)]!))
      this.put(machine, path, content);
    const owned = this.layout.owned?.join(" ");
    if (owned)
      machine.inside(`id etcd || useradd -r etcd; mkdir -p ${owned}; chown -R etcd: ${owned}; chmod 700 ${owned}`);
    machine.inside(
      `systemctl daemon-reload; systemctl enable etcd${restarts ? "; systemctl restart --no-block etcd" : ""}`,
    );
  }

  put(machine: Machine, path: string, content: string): void {
    machine.inside(`mkdir -p ${dirname(path)}; echo ${Buffer.from(content).toString("base64")} | base64 -d >${path}`);
  }

  private siteOf(machine: Machine) {
    const { machines, names, pki } = this;
    const url = (scheme: string, { address }: Machine, port: number) => `${scheme}://${address}:${port}`;
    const name = names[machines.indexOf(machine)]!;
    const basics = (scheme: string, dataDir = "/var/lib/etcd") => ({
      name,
      "data-dir": dataDir,
      "listen-client-urls": `${url(scheme, machine, 2379)},${scheme}://127.0.0.1:2379`,
      "advertise-client-urls": url(scheme, machine, 2379),
      "listen-peer-urls": url(scheme, machine, 2380),
      "initial-advertise-peer-urls": url(scheme, machine, 2380),
      "initial-cluster": machines.map((each, index) => `${names[index]}=${url(scheme, each, 2380)}`).join(),
      "initial-cluster-token": "installed",
      "initial-cluster-state": "new",
    });
    return { machines, machine, name, pki, basics };
  }

  async enablePasswords(): Promise<void> {
    await this.etcdctl(0, this.files, "user", "add", "root", `--new-user-password=${PASSWORD}`);
    await this.etcdctl(0, this.files, "user", "grant-role", "root", "root");
    await this.etcdctl(0, this.files, "auth", "enable");
    this.signInWith(PASSWORD);
  }

  signInWith(password: string): void {
    this.user = ["--user=root", `--password=${password}`];
  }

  private flags(machines: Machine[], files: Files): string[] {
    const urls = machines.map(({ address }) => `${files ? "https" : "http"}://${address}:2379`);
    const { ca, leaf } = files ?? {};
    const shown = leaf ? [`--cert=${this.pki.path(leaf)}`, `--key=${this.pki.path(`${leaf}-key`)}`] : [];
    return [`--endpoints=${urls}`, ...(ca ? [`--cacert=${this.pki.path(ca)}`] : []), ...shown, ...this.user];
  }

  /** Each call makes a new connection. */
  async etcdctl(index: number, files: Files, ...words: string[]): Promise<string> {
    const args = [...this.flags([this.machines[index]!], files), "--dial-timeout=3s", "--command-timeout=3s", ...words];
    return (await promisify(execFile)(programOf(this.layout, "etcdctl"), args, { timeout: 20_000 })).stdout;
  }

  async expectServing(files: Files, value = "paid"): Promise<void> {
    for (const index of this.machines.keys())
      expect(await eventually(() => this.etcdctl(index, files, "get", "order"), 30_000)).toBe(`order\n${value}\n`);
  }

  async expectRefused(files: Files): Promise<void> {
    await Promise.all(
      this.machines.map((_, index) => expect(this.etcdctl(index, files, "get", "order")).rejects.toThrow()),
    );
  }

  /** The IDs of the cluster and its members, and their names. */
  async identity(files: Files): Promise<string[]> {
    const list = await this.etcdctl(0, files, "member", "list", "--write-out=fields");
    return list.match(/^"(ClusterID|ID|Name)" : .*$/gm)!;
  }

  /**
   * A Go client for each member, which holds a lock of `ttl` seconds and reads its CA once. The result ends them, and returns
   * the locks that were lost.
   */
  async holdLocks(files: Files, ttl: number): Promise<() => Promise<string[]>> {
    const holders = this.machines.map((_, index) => {
      const name = `lock-${Date.now()}-${index}`;
      const args = [...this.flags(this.machines, files), "lock", `--ttl=${ttl}`, name];
      const child = spawn(programOf(this.layout, "etcdctl"), args, { stdio: ["ignore", "pipe", "ignore"] });
      this.children.push(child);
      return {
        name,
        child,
        key: new Promise<string>((resolve) =>
          child.stdout.once("data", (text) => resolve(String(text).split("\n")[0]!)),
        ),
      };
    });
    const keys = await Promise.all(holders.map(({ key }) => key));
    return async () => {
      const held = await this.etcdctl(0, files, "get", "--prefix", "--keys-only", "lock-");
      const lost = holders.filter(({ child }, index) => child.exitCode !== null || !held.includes(keys[index]!));
      for (const { child } of holders) child.kill();
      return lost.map(({ name }) => name);
    };
  }

  private readonly children = [];

  /** Copies the CA and its key to where the preview's block expects them. */
  lendCa(folder: string): void {
    for (const name of ["ca", "ca-key"]) copyFileSync(this.pki.path(name), join(folder, `${name}.pem`));
  }

  async remove(): Promise<void> {
    for (const child of this.children) child.kill("SIGKILL");
    await Promise.all(this.machines.map((machine) => machine.remove()));
    rmSync(this.pki.folder, { recursive: true, force: true });
  }
}
