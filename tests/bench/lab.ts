import { Project } from "../e2e/harness/program/project";
import { Scenario } from "../e2e/harness/scenario";
import { clusterArgs, etcdProgram, floorProgram, tlsFrom } from "./programs";
import type { Row } from "./report/results";
import type { Settings } from "./settings";
import { Stack } from "./stack";

/** What the parts work with. What several of them need is made once, when the first one asks. */
export class Lab {
  #project: Project | undefined;
  #cluster: Stack | undefined;
  #floor: Stack | undefined;
  #stacks = 0;
  readonly #open = new Set<Scenario>();

  constructor(
    readonly settings: Settings,
    readonly record: (row: Row) => void,
  ) {}

  async open(name: string, replicas = 3): Promise<Scenario> {
    const scenario = await Scenario.open({ name: `bench-${name}`, replicas, issuerKind: "Issuer" });
    this.#open.add(scenario);
    return scenario;
  }

  async close(scenario: Scenario): Promise<void> {
    this.#open.delete(scenario);
    await scenario.close().catch((error: Error) => process.stderr.write(`${error.message}\n`));
  }

  async deploy(scenario: Scenario, program: string): Promise<Stack> {
    const stack = await this.stack(scenario, program);
    await stack.up();
    return stack;
  }

  /** A stack without resources. */
  async stack(scenario: Scenario, program = ""): Promise<Stack> {
    this.#project ??= await Project.create({ main: "index.ts", program, packageManager: "npm" });
    return Stack.init(scenario, this.#project.folder, `bench-${this.#stacks++}`, program);
  }

  /** Three members with TLS. */
  async cluster(): Promise<Stack> {
    if (this.#cluster) return this.#cluster;
    const scenario = await this.open("one");
    this.#cluster = await this.deploy(scenario, etcdProgram(clusterArgs(scenario, tlsFrom(scenario.issuerName))));
    return this.#cluster;
  }

  async floor(): Promise<Stack> {
    if (this.#floor) return this.#floor;
    const scenario = await this.open("floor");
    this.#floor = await this.deploy(scenario, floorProgram(scenario.namespace));
    return this.#floor;
  }

  /** Measures once for each run, and records the rows each time, so that an interruption loses little. */
  async series<T>(measure: (run: number) => Promise<T>, rows: (samples: T[]) => Row[]): Promise<void> {
    const samples: T[] = [];
    for (let run = 0; run < this.settings.runs; run++) {
      samples.push(await measure(run));
      for (const row of rows(samples)) this.record(row);
    }
  }

  /** So that the next part finds nothing half changed, or has the machine to itself. */
  async clear(): Promise<void> {
    this.#cluster = this.#floor = undefined;
    for (const scenario of this.#open) await this.close(scenario);
  }

  async remove(): Promise<void> {
    await this.clear();
    this.#project?.remove();
  }
}

export async function repeat<T>(times: number, measure: (index: number) => Promise<T>): Promise<T[]> {
  const samples: T[] = [];
  for (let index = 0; index < times; index++) samples.push(await measure(index));
  return samples;
}
