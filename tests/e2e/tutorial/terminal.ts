import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { BackgroundCommand, yielding } from "../harness/program/command";

/** Runs blocks of commands on a pseudo-terminal. Each gets the exported variables and the functions of those before it. */
export class Terminal {
  #count = 0;
  #command: BackgroundCommand | undefined;

  constructor(
    private readonly folder: string,
    private readonly env: NodeJS.ProcessEnv,
  ) {
    writeFileSync(join(folder, "state.sh"), "");
  }

  start(commands: string, cwd: string): BackgroundCommand {
    this.#count++;
    const lines = ["stty cols 120 rows 50", '. "$STATE"', commands, '{ export -p; declare -f; } > "$STATE"'];
    writeFileSync(this.#file("sh"), lines.join("\n"));
    writeFileSync(this.#file("keys"), "");
    // Pulumi asks an xterm for its colors, and waits for the answer.
    const env = { ...this.env, TERM: "screen", SHELL: "/bin/bash", STATE: join(this.folder, "state.sh") };
    // `script` waits for all its children, so `tail` has to be a child of the shell.
    const script = 'exec < <(tail -f --pid=$$ "$2"); script -qefc "bash -e $(printf %q "$1")" /dev/null; exit $?';
    const command = yielding(["bash", "-c", script, "bash", this.#file("sh"), this.#file("keys")]);
    this.#command = new BackgroundCommand(command, env, this.#file("log"), cwd);
    return this.#command;
  }

  /** What the latest block has printed. */
  get output(): string {
    return stripVTControlCharacters(this.#command?.output ?? "").replaceAll("\r", "");
  }

  pressCtrlC(): void {
    appendFileSync(this.#file("keys"), "\x03");
  }

  close(): void {
    this.#command?.kill();
  }

  #file(extension: string): string {
    return join(this.folder, `${this.#count}.${extension}`);
  }
}
