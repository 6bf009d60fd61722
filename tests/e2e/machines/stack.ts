import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { StateEntry } from "../../../components/state/exported";
import type { TestHost } from "../../hosts/ssh/test-host";
import { environment, repository } from "../harness/cluster/environment";
import { runCommand } from "../harness/program/command";
import { lockedVersion } from "../harness/program/locked";
import { Project } from "../harness/program/project";
import { Cloud, type Order } from "./cloud";

const GUIDE = readFileSync(join(repository, "tests/unit/docs/programs/machines.ts"), "utf8");
const COMMAND_MS = 60_000;

/** The program of docs/hosts.md with the machines of a `Cloud`. */
export class MachineStack {
  #edits: Record<string, string> = {};

  private constructor(
    readonly project: Project,
    readonly cloud: Cloud,
  ) {}

  static async create(network: string, order: Order): Promise<MachineStack> {
    const project = await Project.create({
      main: "index.ts",
      program: GUIDE,
      packageManager: "npm",
      linked: true,
      versions: { "@pulumi/tls": lockedVersion("@pulumi/tls") },
      env: { PULUMI_NODEJS_TRANSPILE_ONLY: "true" },
    });
    const stack = new MachineStack(project, new Cloud(network, order));
    await stack.cloud.start(project.folder);
    stack.edit({ 'binary: { file: "./etcd", sha256: "..." }': `ssh: ${JSON.stringify(stack.cloud.ssh)}` });
    await project.pulumi("stack", "init", "dev");
    return stack;
  }

  /** Replaces texts of the guide's program. A later call for the same text overrides an earlier one. */
  edit(changes: Record<string, string>): void {
    this.#edits = { ...this.#edits, ...changes };
    writeFileSync(join(this.project.folder, "index.ts"), GUIDE);
    this.project.edit(this.#edits);
  }

  /** The release of Debian for each host. */
  setImages(...releases: number[]): void {
    const old = releases.map((_, index) => `"etcd-${index}": "debian-12"`);
    this.edit(Object.fromEntries(old.map((text, index) => [text, text.replace("12", `${releases[index]}`)])));
  }

  async setReplace(value: string): Promise<void> {
    await this.project.pulumi("config", "set", "replace", value);
  }

  up(...flags: string[]): Promise<string> {
    return this.project.pulumi("up", "--yes", ...flags);
  }

  /** Runs an update that must fail, and returns what it has printed. */
  async refused(...flags: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.project.try("up", "--yes", ...flags);
    if (code === 0) throw new Error(`the update has succeeded:\n${stdout}`);
    return stdout + stderr;
  }

  async entries(): Promise<StateEntry[]> {
    return JSON.parse(await this.project.pulumi("stack", "export")).deployment.resources;
  }

  /** Runs a line of a message or of the guide in the project's folder. */
  async shell(line: string): Promise<void> {
    const { folder } = this.project;
    const state = { PULUMI_BACKEND_URL: `file://${folder}/state`, PULUMI_CONFIG_PASSPHRASE: "library" };
    const options = { cwd: folder, env: { ...environment().variables, ...state }, timeoutMs: COMMAND_MS };
    const { code, stderr } = await runCommand(["bash", "-o", "pipefail", "-c", line], options);
    if (code !== 0) throw new Error(`${line} failed:\n${stderr}`);
  }

  /** Runs etcdctl against one member, with the client certificate on its host if the cluster has TLS. */
  async etcdctl(host: TestHost, ...args: string[]): Promise<string> {
    const files = { cacert: "ca/ca.crt", cert: "client/tls.crt", key: "client/tls.key" };
    const flags = Object.entries(files).flatMap(([flag, file]) => {
      const pem = host.inside(`cat /etc/etcd/tls/${file} 2>/dev/null || true`);
      writeFileSync(join(host.folder, flag), pem);
      return pem ? [`--${flag}=${join(host.folder, flag)}`] : [];
    });
    const endpoint = `--endpoints=http${flags.length > 0 ? "s" : ""}://${host.address}:2379`;
    const options = { cwd: host.folder, env: environment().variables, timeoutMs: COMMAND_MS };
    const command = ["etcdctl", endpoint, "--command-timeout=20s", ...flags, ...args];
    const { code, stdout, stderr } = await runCommand(command, options);
    if (code !== 0) throw new Error(`etcdctl ${args.join(" ")} failed on ${host.name}:\n${stderr}`);
    return stdout.trim();
  }

  async remove(): Promise<void> {
    await this.cloud.remove();
    this.project.remove();
  }
}
