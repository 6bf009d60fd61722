import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { environment } from "../cluster/environment";
import { runCommand, tail, yielding } from "../program/command";
import { findSecrets, type SecretValue } from "./secret-scan";

const COMMAND_MS = 480_000;

/** Runs one operation, and prints its events and its result. */
const AUTOMATION = `
import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
const stack = await LocalWorkspace.selectStack({ stackName: "dev", workDir: process.cwd() });
const print = (value) => console.log(JSON.stringify(value));
const { outputs, ...result } = await stack[process.argv[2]]({ onEvent: print, showSecrets: false });
print(result);
`;

/** Runs Pulumi on the stack `dev` of a project, and keeps everything that a CI job could store. */
export class PulumiOutputs {
  readonly #texts: { place: string; text: string }[] = [];
  readonly #env: NodeJS.ProcessEnv;

  constructor(private readonly folder: string) {
    const backend = { PULUMI_BACKEND_URL: `file://${folder}/state`, PULUMI_CONFIG_PASSPHRASE: "outputs" };
    // Without the last variable, the CLI has no --event-log.
    this.#env = { ...environment().variables, ...backend, PULUMI_DEBUG_COMMANDS: "true" };
    writeFileSync(join(folder, "automation.mjs"), AUTOMATION);
  }

  async init(): Promise<void> {
    await this.#run(["pulumi", "stack", "init", "dev"]);
  }

  /** A command that must succeed. Returns its output. */
  pulumi(line: string): Promise<string> {
    return this.#record(line, true);
  }

  /** A command that must fail. Returns its output. */
  failing(line: string): Promise<string> {
    return this.#record(line, false);
  }

  async automation(operation: "preview" | "up" | "refresh"): Promise<void> {
    const printed = await this.#run(["node", "automation.mjs", operation]);
    this.#keep(`${operation} of the Automation API`, printed, "resourcePreEvent");
  }

  /** The state. It is kept only with its secrets encrypted. */
  async decryptedState(): Promise<string> {
    this.#keep("the state", await this.#run(["pulumi", "stack", "export"]), "ciphertext");
    return this.#run(["pulumi", "stack", "export", "--show-secrets"]);
  }

  /** Where the secrets appear, one line for each place. */
  leaks(secrets: SecretValue[]): string[] {
    const distinct = [...new Map(secrets.map((secret) => [secret.bytes.toString("hex"), secret])).values()];
    return this.#texts.flatMap(({ place, text }) => {
      const found = findSecrets(text, distinct).map(({ secret, form }) => `${secret} (${form})`);
      if (text.includes("PRIVATE KEY-----")) found.push("a key in PEM");
      return found.length > 0 ? [`${place}: ${[...new Set(found)].join(", ")}`] : [];
    });
  }

  async #record(line: string, succeeds: boolean): Promise<string> {
    const log = join(this.folder, `events-${this.#texts.length}.jsonl`);
    const printed = await this.#run(["pulumi", ...line.split(" "), "--event-log", log, "--non-interactive"], succeeds);
    this.#keep(line, printed, "pulumi:pulumi:Stack");
    this.#keep(`the event log of ${line}`, readFileSync(log, "utf8"), "resourcePreEvent");
    const plan = /--save-plan (\S+)/.exec(line)?.[1];
    if (plan) this.#keep(`the plan of ${line}`, readFileSync(join(this.folder, plan), "utf8"), "resourcePlans");
    return printed;
  }

  /** `sign` shows that the text is what it should be: a search of an empty log proves nothing. */
  #keep(place: string, text: string, sign: string): void {
    if (!text.includes(sign)) throw new Error(`${place} has no ${sign}:\n${tail(text)}`);
    this.#texts.push({ place, text });
  }

  async #run(command: string[], succeeds = true): Promise<string> {
    const options = { cwd: this.folder, env: this.#env, timeoutMs: COMMAND_MS };
    const { code, stdout, stderr } = await runCommand(yielding(command), options);
    if ((code === 0) === succeeds) return stdout + stderr;
    const errors = (stdout + stderr).split("\n").filter((line) => /"severity":"error"/.test(line));
    throw new Error(`${command.join(" ")} ended with code ${code}:\n${errors.join("\n") || tail(stdout + stderr)}`);
  }
}
