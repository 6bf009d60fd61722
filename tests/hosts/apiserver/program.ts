import { execFile } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

const ROOT = join(__dirname, "../../..");

const COMMAND_MS = 600_000;

/** A copy of a program in examples/, with a stack of its own. It uses this repository's packages, without a registry. */
export class Program {
  readonly folder = mkdtempSync(join(tmpdir(), "etcd-program-"));
  readonly #env: NodeJS.ProcessEnv;
  readonly #original: string;

  constructor(example: string) {
    cpSync(join(ROOT, "examples", example), this.folder, { recursive: true });
    this.#original = readFileSync(join(this.folder, "index.ts"), "utf8");
    const packages = join(this.folder, "node_modules");
    for (const each of [packages, join(this.folder, "state")]) mkdirSync(each);
    symlinkSync(ROOT, join(packages, "pulumi-etcd"));
    for (const name of ["@pulumi", "typescript"]) symlinkSync(join(ROOT, "node_modules", name), join(packages, name));
    writeFileSync(join(this.folder, "package.json"), "{}");
    const { NODE_OPTIONS: _, JEST_WORKER_ID: __, ...env } = process.env;
    this.#env = { ...env, PULUMI_BACKEND_URL: `file://${this.folder}/state`, PULUMI_CONFIG_PASSPHRASE: "test" };
  }

  /** Replaces texts of the original program. */
  edit(changes: Record<string, string>): void {
    let program = this.#original;
    for (const [from, to] of Object.entries(changes)) {
      if (!program.includes(from)) throw new Error(`the program has no text ${JSON.stringify(from)}`);
      program = program.replace(from, () => to);
    }
    writeFileSync(join(this.folder, "index.ts"), program);
  }

  /** Runs a command of the Pulumi CLI, and returns its stdout. Throws if it fails. */
  async pulumi(...args: string[]): Promise<string> {
    const options = { cwd: this.folder, env: this.#env, timeout: COMMAND_MS, maxBuffer: 1 << 26 };
    const run = promisify(execFile)("pulumi", [...args, "--non-interactive", "--color", "never"], options);
    const { stdout } = await run.catch(({ stdout, stderr }: Record<string, string>) => {
      throw new Error(`pulumi ${args.join(" ")} failed:\n${`${stdout}${stderr}`.slice(-4000)}`);
    });
    return stdout;
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
