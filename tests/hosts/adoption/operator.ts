import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Files, Installed } from "./installed";

const ROOT = join(__dirname, "../../..");
const LOGS = join(ROOT, "node_modules/.cache/pulumi-etcd-adoption");

/** Somebody who follows docs/hosts-adoption.md with the Pulumi CLI. */
export class Operator {
  readonly folder = mkdtempSync(join(tmpdir(), "etcd-adoption-"));
  /** The lines of the program's arguments. Of two with the same key, the later one counts. */
  lines: string[];
  /** Statements that change `args`. */
  edits = "";
  /** All that the commands have printed. */
  printed = "";
  private readonly env: NodeJS.ProcessEnv;

  /** The program knows only the machines. */
  constructor(private readonly installed: Pick<Installed, "machines" | "pki">) {
    const hosts = installed.machines.map(({ name, address, access: { privateKeyFile, hostKey } }) => ({
      name,
      address,
      ssh: { privateKeyFile, hostKey },
    }));
    this.lines = [
      `adopt: true, ssh: { user: "debian" }, rollout: { stepTimeout: "90s" },`,
      `hosts: ${JSON.stringify(hosts)},`,
    ];
    for (const folder of [join(this.folder, "node_modules"), LOGS]) mkdirSync(folder, { recursive: true });
    symlinkSync(ROOT, join(this.folder, "node_modules/pulumi-etcd"));
    symlinkSync(join(ROOT, "node_modules/@pulumi"), join(this.folder, "node_modules/@pulumi"));
    writeFileSync(join(this.folder, "package.json"), "{}");
    writeFileSync(
      join(this.folder, "Pulumi.yaml"),
      "name: shop\nruntime: {name: nodejs, options: {typescript: false}}\n",
    );
    const { NODE_OPTIONS: _, JEST_WORKER_ID: __, ...env } = process.env;
    this.env = { ...env, PULUMI_BACKEND_URL: `file://${this.folder}`, PULUMI_CONFIG_PASSPHRASE: "test" };
  }

  start(...args: string[]) {
    const program = [
      'const { readFileSync } = require("node:fs");',
      'const pulumi = require("@pulumi/pulumi");',
      `const args = {\n${this.lines.join("\n")}\n};`,
      this.edits,
      'const etcd = new (require("pulumi-etcd").EtcdHosts)("etcd", args);',
      'if (args.tls?.clients) exports.orders = etcd.client("orders").files();',
    ];
    writeFileSync(join(this.folder, "index.js"), program.join("\n"));
    const options = { cwd: this.folder, env: this.env, detached: true };
    const child = spawn("pulumi", ["--non-interactive", "--color=never", ...args], options);
    const run = {
      output: "",
      kill: () => process.kill(-child.pid!, "SIGKILL"),
      code: once(child, "close").then(([code]) => code),
    };
    const log = join(LOGS, `${expect.getState().currentTestName?.replace(/\W+/g, "-").slice(0, 100)}.txt`);
    appendFileSync(log, `\n$ pulumi ${args[0]} (${new Date().toISOString()})\n`);
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (chunk) => {
        run.output += chunk;
        if (args[0] === "stack") return;
        this.printed += chunk;
        appendFileSync(log, chunk);
      });
    return run;
  }

  /** Returns the output. Throws unless the command fails exactly if it should. */
  async pulumi(args: string[], fails = false): Promise<string> {
    const run = this.start(...args);
    if (((await run.code) !== 0) !== fails)
      throw new Error(`pulumi ${args[0]} has ${fails ? "passed" : "failed"}:\n${run.output.slice(-6000)}`);
    return run.output;
  }

  init(): Promise<string> {
    return this.pulumi(["stack", "init", "production"]);
  }

  setPassword(password: string): Promise<string> {
    return this.pulumi(["config", "set", "--secret", "rootPassword", "--", password]);
  }

  /** The text of a preview that is refused, in one line. */
  async refusal(): Promise<string> {
    return inOneLine(await this.pulumi(["preview"], true));
  }

  /** Runs a preview that is refused, and pastes its block into the program. Returns the block. */
  async pasteBlock(): Promise<string> {
    const output = await this.pulumi(["preview"], true);
    const [, block] = /of the same name:\n((?: {6}.*\n)+)/.exec(output.slice(output.indexOf("Diagnostics:"))) ?? [];
    if (block === undefined) throw new Error(`the preview has no block:\n${output}`);
    this.lines.push(block);
    return inOneLine(block);
  }

  /** `edits` stay in the program. Returns the output in one line. */
  async up(edits = ""): Promise<string> {
    this.edits += `${edits};\n`;
    return inOneLine(await this.pulumi(["up", "--yes"]));
  }

  async expectNoChanges(): Promise<void> {
    expect(await this.pulumi(["preview", "--expect-no-changes"])).not.toContain("warning");
  }

  /** Saves what `client("orders").files()` returns, under this name. */
  async clientFiles(name: string): Promise<Files> {
    const { orders } = JSON.parse(await this.pulumi(["stack", "output", "--json", "--show-secrets"]));
    const saved = { [`${name}-ca`]: "ca.crt", [name]: "tls.crt", [`${name}-key`]: "tls.key" };
    for (const [to, from] of Object.entries(saved)) writeFileSync(this.installed.pki.path(to), orders[from]);
    return { ca: `${name}-ca`, leaf: name };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function inOneLine(text: string): string {
  return text.replace(/\s+/g, " ").trim();
}
