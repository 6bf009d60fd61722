import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { environment, repository } from "../cluster/environment";
import { assertKnown, type Known } from "../known-options";
import { INSTALL_MS, pack } from "./archive";
import { type CommandResult, runCommand, tail, yielding } from "./command";
import { lockedVersion } from "./locked";
import { PreviewCheck } from "./preview-check";
import { type Reported, withStepLog } from "./step-log";
import { withUnwrapped } from "./terminal-lines";

const UPDATE_MS = 300_000;

/** A program, and how to run it. */
export interface ProjectOptions {
  /** Name and content of the program's file. */
  main: string;
  program: string;
  /** Whether the program is an ES module. Default: no. */
  module?: boolean;
  packageManager: "npm" | "pnpm";
  /** Links to this repository and its packages instead of installing them, which saves a minute. Default: no. */
  linked?: boolean;
  /** Versions of packages. Default: those of this repository. */
  versions?: Record<string, string>;
  env?: NodeJS.ProcessEnv;
}

const PROJECT_OPTIONS: Known<ProjectOptions> = {
  main: true,
  program: true,
  module: true,
  packageManager: true,
  linked: true,
  versions: true,
  env: true,
};

/** A Pulumi project outside of this repository with the packed package as a dependency, as users have it. */
export class Project {
  private constructor(
    readonly folder: string,
    private readonly variables: NodeJS.ProcessEnv,
    private readonly previews = new PreviewCheck(folder),
  ) {}

  static async create(options: ProjectOptions): Promise<Project> {
    assertKnown("a project", options, PROJECT_OPTIONS);
    const { main, program, packageManager, env = {} } = options;
    const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-project-"));
    mkdirSync(join(folder, "state"));
    const state = { PULUMI_BACKEND_URL: `file://${folder}/state`, PULUMI_CONFIG_PASSPHRASE: "library" };
    const project = new Project(folder, { ...environment().variables, ...state, ...env });
    const source = options.linked ? repository : await pack(folder, project.variables);
    const wanted = packageOf(options, source);
    writeFileSync(join(folder, "package.json"), JSON.stringify(wanted));
    writeFileSync(
      join(folder, "Pulumi.yaml"),
      `name: shop\nruntime:\n  name: nodejs\n  options:\n    packagemanager: ${packageManager}\n`,
    );
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(TYPESCRIPT));
    writeFileSync(join(folder, main), program);
    if (options.linked) project.#link(Object.keys(wanted.dependencies));
    else await project.#install(packageManager);
    return project;
  }

  /** A copy of a program in examples/, in a folder of this project, whose packages it uses. */
  example(name: string): Project {
    const folder = join(this.folder, name);
    cpSync(join(repository, "examples", name), folder, { recursive: true });
    return new Project(folder, this.variables);
  }

  /** Replaces texts of the program in index.ts. Throws if one is missing. */
  edit(changes: Record<string, string>): void {
    const file = join(this.folder, "index.ts");
    let program = readFileSync(file, "utf8");
    for (const [from, to] of Object.entries(changes)) {
      if (!program.includes(from)) throw new Error(`${file} has no text ${JSON.stringify(from)}`);
      program = program.replace(from, () => to);
    }
    writeFileSync(file, program);
  }

  /** Errors of `tsc` in the program; empty if there are none. */
  async typeErrors(): Promise<string> {
    const { stdout } = await this.#run(["node", "node_modules/typescript/bin/tsc", "--noEmit", "-p", "."], UPDATE_MS);
    return stdout;
  }

  /** Runs a command of the Pulumi CLI, and returns its stdout. Throws if it fails. */
  async pulumi(...args: string[]): Promise<string> {
    const result = await this.try(...args);
    if (result.code !== 0) throw new Error(`pulumi ${args.join(" ")} failed:\n${tail(result.stdout + result.stderr)}`);
    return result.stdout;
  }

  /** Runs a preview, for a test of its steps. Throws if it fails. */
  async preview(): Promise<Reported> {
    const result = await this.try("preview");
    if (result.code !== 0) throw new Error(`pulumi preview failed:\n${tail(result.stdout + result.stderr)}`);
    return result;
  }

  /** Says why the last preview does not hold for the next update, which is then not compared with it. */
  changedSincePreview(_reason: string): void {
    this.previews.forget();
  }

  async try(...args: string[]): Promise<CommandResult & Reported> {
    const checked = this.previews.begin(["pulumi", ...args, "--non-interactive", "--color", "never"], this.variables);
    const result = await withStepLog(checked.variables, (variables) =>
      this.with(variables).#run(checked.command, UPDATE_MS),
    );
    checked.finish(result.code, result.entries);
    return result;
  }

  /** Runs a script in the project's folder, and returns its stdout. Throws if it fails. */
  async node(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.#run(["node", script], UPDATE_MS);
    if (code !== 0) throw new Error(`${script} failed:\n${tail(stdout + stderr)}`);
    return stdout;
  }

  /** Runs shell commands in the project's folder, and returns their stdout. Throws if one fails. */
  async shell(commands: string): Promise<string> {
    this.previews.forget();
    const { code, stdout, stderr } = await this.#run(["sh", "-ec", commands], INSTALL_MS);
    if (code !== 0) throw new Error(`${commands} failed:\n${tail(stdout + stderr)}`);
    return stdout;
  }

  /** Renames the project. Rename its stacks before. */
  rename(name: string): void {
    const file = join(this.folder, "Pulumi.yaml");
    writeFileSync(file, readFileSync(file, "utf8").replace(/^name: .*$/m, `name: ${name}`));
  }

  /** The same project with a new, empty backend, as another person has it. */
  elsewhere(): Project {
    const state = join(this.folder, "another-state");
    mkdirSync(state);
    return this.with({ PULUMI_BACKEND_URL: `file://${state}` });
  }

  /** The same project with further environment variables. */
  with(env: NodeJS.ProcessEnv): Project {
    return new Project(this.folder, { ...this.variables, ...env }, this.previews);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  #link(names: string[]): void {
    for (const name of names) {
      const link = join(this.folder, "node_modules", name);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(name === "pulumi-etcd" ? repository : join(repository, "node_modules", name), link);
    }
  }

  async #install(packageManager: "npm" | "pnpm"): Promise<void> {
    const npm = ["npm", "install", "--prefer-offline", "--no-audit", "--no-fund", "--ignore-scripts"];
    const pnpm = ["npx", "--yes", "pnpm@10", "install", "--prefer-offline", "--ignore-scripts"];
    const { code, stdout, stderr } = await this.#run(packageManager === "npm" ? npm : pnpm, INSTALL_MS);
    if (code !== 0)
      throw new Error(`the package cannot be installed with ${packageManager}:\n${tail(stdout + stderr)}`);
  }

  #run(command: string[], timeoutMs: number): Promise<CommandResult> {
    return runCommand(yielding(command), { cwd: this.folder, env: this.variables, timeoutMs }).then(withUnwrapped);
  }
}

/** package.json with the versions of this repository, unless the options have others. */
function packageOf({ main, module, versions }: ProjectOptions, source: string) {
  const shared = ["@pulumi/pulumi", "@pulumi/kubernetes", "typescript", "@types/node"];
  const dependencies = Object.fromEntries(shared.map((name) => [name, lockedVersion(name)]));
  return {
    name: "shop",
    main,
    ...(module && { type: "module" }),
    dependencies: { ...dependencies, ...versions, "pulumi-etcd": `file:${source}` },
  };
}

/** Without `skipLibCheck`, as in the projects of `pulumi new`, so that `tsc` checks the package's types, too. */
const TYPESCRIPT = {
  compilerOptions: { target: "es2022", module: "node16", moduleResolution: "node16", strict: true },
};
