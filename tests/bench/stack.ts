import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TimedStep } from "../../components/state/outputs";
import { fromAfar } from "../e2e/harness/cluster/distance";
import { type CommandResult, runCommand, yielding } from "../e2e/harness/program/command";
import { PulumiError } from "../e2e/harness/program/pulumi";
import type { Scenario } from "../e2e/harness/scenario";

export interface Sample {
  ms: number;
  connections: number;
  /** Whether Pulumi found changes although none were expected. */
  falseDiff: boolean;
}

const UP = ["up", "--yes", "--skip-preview"];
const TIMEOUT_MS = 10 * 60_000;

/** A stack in a user's project. All stacks share the project's index.ts, so only one may run at a time. */
export class Stack {
  private constructor(
    readonly scenario: Scenario,
    private readonly project: string,
    private readonly name: string,
    public program: string,
  ) {}

  static async init(scenario: Scenario, project: string, name: string, program: string): Promise<Stack> {
    const stack = new Stack(scenario, project, name, program);
    await stack.#measure(["stack", "init"], 0);
    return stack;
  }

  preview(roundTripMs = 0): Promise<Sample> {
    return this.#measure(["preview", "--expect-no-changes"], roundTripMs);
  }

  up(roundTripMs = 0): Promise<Sample> {
    return this.#measure(UP, roundTripMs);
  }

  /** Leaves the CPU to the members and their clients, as if Pulumi ran on another machine. */
  upBesideClients(roundTripMs: number): Promise<Sample> {
    return this.#measure(UP, roundTripMs, yielding);
  }

  /** The steps of the last operation. The program must export `lastOperation`. */
  async timedSteps(): Promise<TimedStep[]> {
    const command = ["pulumi", "stack", "output", "lastOperation", "--json", "--stack", this.name];
    const result = await this.#run(command, "");
    if (result.code !== 0) throw new PulumiError(command, result);
    return JSON.parse(result.stdout).__timeline.steps;
  }

  #measure(args: string[], roundTripMs: number, wrap = (command: string[]) => command): Promise<Sample> {
    const { folder } = this.scenario;
    return fromAfar(this.scenario, roundTripMs, async (relay, kubeconfig) => {
      const command = ["pulumi", ...args, "--stack", this.name, "--non-interactive"];
      const result = await this.#run(wrap(command), kubeconfig);
      const printed = result.stdout + result.stderr;
      const heading = `$ ${command.join(" ")} # ${roundTripMs} ms away, took ${result.durationMs} ms`;
      appendFileSync(join(folder, "pulumi.log"), `${heading}\n${printed}\n`);
      const falseDiff = printed.includes("no changes were expected");
      if (result.code !== 0 && !falseDiff) throw new PulumiError(command, result);
      return { ms: result.durationMs, connections: relay.connections(), falseDiff };
    });
  }

  #run(command: string[], kubeconfig: string): Promise<CommandResult> {
    writeFileSync(join(this.project, "index.ts"), this.program);
    const env: NodeJS.ProcessEnv = {
      ...this.scenario.environment.variables,
      KUBECONFIG: kubeconfig,
      PULUMI_BACKEND_URL: `file://${this.project}/state`,
    };
    // The tests have these, and users do not.
    for (const name of ["PULUMI_NODEJS_TRANSPILE_ONLY", "NODE_COMPILE_CACHE", "NODE_ENV"]) delete env[name];
    return runCommand(command, { cwd: this.project, env, timeoutMs: TIMEOUT_MS });
  }
}
