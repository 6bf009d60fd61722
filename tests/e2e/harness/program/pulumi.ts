import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { type Environment, repository } from "../cluster/environment";
import { assertKnown, type Known } from "../known-options";
import { BackgroundCommand, type CommandResult, runCommand, tail, yielding } from "./command";
import { PreviewCheck } from "./preview-check";
import { type Reported, StepLog, withStepLog } from "./step-log";
import { withUnwrapped } from "./terminal-lines";
import { Update } from "./update";

/** Time limit of `pulumi up` and `destroy`. */
const UPDATE_TIMEOUT_MS = 8 * 60_000;
const PREVIEW_TIMEOUT_MS = 3 * 60_000;
const SHORT_TIMEOUT_MS = 60_000;

/** Commands whose output ends up in CI logs. */
const UPDATES = ["preview", "up", "refresh", "destroy"];

export interface PreviewOptions {
  diff?: boolean;
  expectNoChanges?: boolean;
  /** Merges stderr, which has the messages of resources, into `stdout`, as a terminal does. */
  asOnTerminal?: boolean;
  /** Further flags of the CLI. */
  flags?: string[];
  /** Further environment variables. */
  env?: NodeJS.ProcessEnv;
}

const PREVIEW_OPTIONS: Known<PreviewOptions> = {
  diff: true,
  expectNoChanges: true,
  asOnTerminal: true,
  flags: true,
  env: true,
};

export interface UpOptions {
  skipPreview?: boolean;
  expectNoChanges?: boolean;
  /** `--target`: URN pattern. */
  target?: string;
  /** `--exclude`: URN pattern. */
  exclude?: string;
  /** `--replace`: URN pattern. */
  replace?: string;
}

const UP_OPTIONS: Known<UpOptions> = {
  skipPreview: true,
  expectNoChanges: true,
  target: true,
  exclude: true,
  replace: true,
};

/** A failed command of the Pulumi CLI, with the end of its output. */
export class PulumiError extends Error {
  constructor(
    command: string[],
    readonly result: CommandResult,
  ) {
    super(`${command.join(" ")} ended with code ${result.code}:\n${diagnosis(`${result.stdout}\n${result.stderr}`)}`);
  }
}

interface State {
  deployment: { resources: { urn: string; outputs?: Record<string, unknown> }[] };
}

/** The section with the error: the outputs after it may be long. An earlier section is that of the preview. */
function diagnosis(printed: string): string {
  const found = printed.match(/^Diagnostics:$[\s\S]*?(?=^(Outputs|Resources):$|(?![\s\S]))/gm);
  return tail(found?.at(-1) ?? printed);
}

/**
 * A stack of this repository's program, used through the `pulumi` command. Its config file is outside of the
 * project.
 */
export class PulumiStack {
  readonly #configFile: string;
  readonly #previews: PreviewCheck;
  #printed = "";
  readonly #started: Update[] = [];

  private constructor(
    private readonly environment: Environment,
    readonly name: string,
    folder: string,
    /** Folder of the project: this repository, or one that has installed the package. */
    readonly project: string,
  ) {
    this.#configFile = join(folder, `Pulumi.${name}.yaml`);
    this.#previews = new PreviewCheck(project, [this.#configFile]);
  }

  static async create(
    environment: Environment,
    name: string,
    folder: string,
    project = repository,
  ): Promise<PulumiStack> {
    mkdirSync(folder, { recursive: true });
    const stack = new PulumiStack(environment, name, folder, project);
    await stack.#run(["stack", "init", name, "--no-select"], SHORT_TIMEOUT_MS);
    // `stack init` has no --config-file, and writes the salt of the stack's secrets: move its file.
    const written = join(project, "stacks", `Pulumi.${name}.yaml`);
    if (existsSync(written)) renameSync(written, stack.#configFile);
    else writeFileSync(stack.#configFile, "config: {}\n");
    return stack;
  }

  /** Runs `pulumi config set --path` for all values at once. */
  async set(values: Record<string, string>): Promise<void> {
    const pairs = Object.entries(values).flatMap(([path, value]) => ["--plaintext", `${path}=${value}`]);
    await this.#run(["config", "set-all", "--path", ...pairs, ...this.#stackFlags()], SHORT_TIMEOUT_MS);
  }

  async unset(path: string): Promise<void> {
    await this.#run(["config", "rm", "--path", path, ...this.#stackFlags()], SHORT_TIMEOUT_MS);
  }

  /** Whether the config has this key. */
  has(key: string): boolean {
    return new RegExp(`^\\s+${key}:`, "m").test(this.saveConfig());
  }

  /** The value at a path without indexes, such as `etcd:service.stablePeers`; undefined if it is not set. */
  get(path: string): string | undefined {
    const [key = "", ...fields] = path.split(".");
    const value = parse(this.saveConfig()).config?.[key];
    // An object may have been set as JSON.
    const object = typeof value === "string" && fields.length > 0 ? parse(value) : value;
    return fields.reduce((inner, field) => inner?.[field], object)?.toString();
  }

  /** The current config, for `restoreConfig`. */
  saveConfig(): string {
    return readFileSync(this.#configFile, "utf8");
  }

  restoreConfig(saved: string): void {
    writeFileSync(this.#configFile, saved);
  }

  async preview(options: PreviewOptions = {}): Promise<CommandResult & Reported> {
    assertKnown("a preview", options, PREVIEW_OPTIONS);
    const { command, result } = await this.#preview(options);
    if (result.code !== 0) throw new PulumiError(command, result);
    return result;
  }

  /** Says why the last preview does not hold for the next update, which is then not compared with it. */
  changedSincePreview(_reason: string): void {
    this.#previews.forget();
  }

  /** Runs a preview that must fail; returns its output. */
  async previewRefused(env: NodeJS.ProcessEnv = {}): Promise<string> {
    const { command, result } = await this.#preview({ env });
    const printed = `${result.stdout}\n${result.stderr}`;
    if (result.code === 0) throw new Error(`${command.join(" ")} was expected to fail, but succeeded:\n${printed}`);
    return printed;
  }

  /** Runs an update without a preview, which must fail; returns its output. */
  async upRefused(options: UpOptions = {}): Promise<string> {
    const { stdout, stderr } = await this.up({ skipPreview: true, ...options }).then(
      () => {
        throw new Error("pulumi up was expected to fail, but succeeded");
      },
      (error: Error) => {
        if (error instanceof PulumiError) return error.result;
        throw error;
      },
    );
    return `${stdout}\n${stderr}`;
  }

  up(options: UpOptions = {}): Promise<CommandResult & Reported> {
    assertKnown("an update", options, UP_OPTIONS);
    const flags = [
      "--yes",
      "--suppress-progress",
      ...(options.skipPreview ? ["--skip-preview"] : []),
      ...(options.expectNoChanges ? ["--expect-no-changes"] : []),
      ...(options.target ? ["--target", options.target] : []),
      ...(options.exclude ? ["--exclude", options.exclude] : []),
      ...(options.replace ? ["--replace", options.replace] : []),
    ];
    return this.#run(["up", ...flags, ...this.#stackFlags()], UPDATE_TIMEOUT_MS);
  }

  /** Starts an update in the background. Give each update its own log file. */
  startUp(logFile: string): Update {
    const command = ["pulumi", "up", "--yes", "--suppress-progress", "--skip-preview", ...this.#stackFlags()];
    command.push("--non-interactive", "--color", "never");
    const log = new StepLog(`${logFile}.steps.jsonl`);
    const checked = this.#previews.begin(command, this.environment.variables);
    const variables = log.variables(checked.variables);
    const running = new BackgroundCommand(yielding(checked.command), variables, logFile, this.project);
    const update = new Update(running, log, checked.finish);
    this.#started.push(update);
    return update;
  }

  /** Releases the stack's lock after an update was killed. */
  async cancel(): Promise<void> {
    await this.#run(["cancel", "--yes", "--stack", this.name], SHORT_TIMEOUT_MS);
  }

  /** Replaces the state. */
  async importState(file: string): Promise<void> {
    await this.#run(["stack", "import", "--file", file, "--stack", this.name], SHORT_TIMEOUT_MS);
  }

  refresh(): Promise<CommandResult> {
    return this.#run(["refresh", "--yes", "--suppress-progress", ...this.#stackFlags()], UPDATE_TIMEOUT_MS);
  }

  destroy(...flags: string[]): Promise<CommandResult> {
    return this.#run(["destroy", "--yes", "--suppress-progress", ...flags, ...this.#stackFlags()], UPDATE_TIMEOUT_MS);
  }

  async outputs<T>(): Promise<T> {
    const command = ["stack", "output", "--json", "--stack", this.name];
    return JSON.parse((await this.#run(command, SHORT_TIMEOUT_MS)).stdout) as T;
  }

  /** The state, with its secrets encrypted. */
  async exportState(): Promise<string> {
    return (await this.#run(["stack", "export", "--stack", this.name], SHORT_TIMEOUT_MS)).stdout;
  }

  /** A secret output of a resource, decrypted. */
  async revealed(type: string, name: string, output: string): Promise<string> {
    const { stdout } = await this.#run(["stack", "export", "--show-secrets", "--stack", this.name], SHORT_TIMEOUT_MS);
    const { deployment } = JSON.parse(stdout) as State;
    const found = deployment.resources.find(({ urn }) => urn.includes(`:${type}::`) && urn.endsWith(`::${name}`));
    const { plaintext } = (found?.outputs?.[output] ?? {}) as { plaintext?: string };
    if (!plaintext) throw new Error(`the state has no secret output ${output} of ${type} ${name}`);
    return JSON.parse(plaintext) as string;
  }

  /** Output of all previews and updates so far. */
  get printed(): string {
    return [this.#printed, ...this.#started.map((update) => update.printed)].join("\n");
  }

  async resourceCount(): Promise<number> {
    const state = JSON.parse(await this.exportState()) as { deployment: { resources?: unknown[] } };
    return state.deployment.resources?.length ?? 0;
  }

  async remove(): Promise<void> {
    const command = ["stack", "rm", "--yes", "--force", "--preserve-config", "--stack", this.name];
    const removal = () => this.#run(command, SHORT_TIMEOUT_MS);
    // An update that a failed test has killed leaves the stack locked.
    await removal().catch(() => this.cancel().then(removal));
    rmSync(this.#configFile, { force: true });
  }

  async #preview(options: PreviewOptions): Promise<{ command: string[]; result: CommandResult & Reported }> {
    const flags = [
      ...(options.diff ? ["--diff"] : []),
      ...(options.expectNoChanges ? ["--expect-no-changes"] : []),
      ...(options.flags ?? []),
      "--suppress-progress",
    ];
    const pulumi = ["pulumi", "preview", ...flags, ...this.#stackFlags(), "--non-interactive", "--color", "never"];
    const command = options.asOnTerminal ? ["sh", "-c", 'exec "$@" 2>&1', "sh", ...pulumi] : pulumi;
    return { command, result: await this.#exec(command, PREVIEW_TIMEOUT_MS, options.env) };
  }

  #stackFlags(): string[] {
    return ["--stack", this.name, "--config-file", this.#configFile];
  }

  async #run(args: string[], timeoutMs: number): Promise<CommandResult & Reported> {
    const command = ["pulumi", ...args, "--non-interactive", "--color", "never"];
    const result = await this.#exec(command, timeoutMs);
    if (result.code !== 0) throw new PulumiError(command, result);
    return result;
  }

  async #exec(command: string[], timeoutMs: number, env: NodeJS.ProcessEnv = {}): Promise<CommandResult & Reported> {
    const checked = this.#previews.begin(command, { ...this.environment.variables, ...env });
    const result = await withStepLog(checked.variables, (variables) =>
      runCommand(yielding(checked.command), { cwd: this.project, env: variables, timeoutMs }).then(withUnwrapped),
    );
    if (command.some((word) => UPDATES.includes(word))) this.#printed += `${result.stdout}\n${result.stderr}\n`;
    checked.finish(result.code, result.entries);
    return result;
  }
}
