import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import istanbul, { type CoverageMap, type CoverageMapData, type FileCoverageData } from "istanbul-lib-coverage";

/** One run of Jest. */
export interface Run {
  commit: string;
}

interface State {
  runs: Run[];
  /** The status of each test file in its last run. */
  statuses: Record<string, string>;
}

interface JestResult {
  testResults: { name: string; status: string }[];
}

/** What the last long search has found. It takes an hour, so its files can run in pieces, and be repeated. */
export class SimulationResults {
  readonly tally: string;
  readonly #folder: string;
  readonly #repository: string;
  #state: State = { runs: [], statuses: {} };

  constructor(folder: string, repository: string) {
    this.#folder = folder;
    this.#repository = repository;
    this.tally = join(folder, "tally");
    if (existsSync(this.#file)) this.#state = JSON.parse(readFileSync(this.#file, "utf8"));
  }

  get runs(): Run[] {
    return this.#state.runs;
  }

  /** The test files whose last run has failed. */
  get failed(): string[] {
    const { statuses } = this.#state;
    return Object.keys(statuses).filter((file) => statuses[file] === "failed");
  }

  hasRun(file: string): boolean {
    return file in this.#state.statuses;
  }

  /** Where the next run writes `result.json` and its coverage. */
  get next(): string {
    return join(this.#folder, String(this.runs.length));
  }

  clear(): void {
    rmSync(this.#folder, { recursive: true, force: true });
    mkdirSync(this.#folder, { recursive: true });
    this.#state = { runs: [], statuses: {} };
  }

  /** Throws if the run was interrupted, and has no result. */
  add(run: Run): void {
    const { testResults }: JestResult = JSON.parse(readFileSync(join(this.next, "result.json"), "utf8"));
    for (const { name, status } of testResults) this.#state.statuses[relative(this.#repository, name)] = status;
    this.#state.runs.push(run);
    writeFileSync(this.#file, JSON.stringify(this.#state));
  }

  /** Of the branches. A source file in which they have moved counts only with the runs since then. */
  coverage(): CoverageMap {
    const all = this.runs.map(
      (_, index): CoverageMapData =>
        JSON.parse(readFileSync(join(this.#folder, String(index), "coverage-final.json"), "utf8")),
    );
    const map = istanbul.createCoverageMap();
    for (const [file, last] of Object.entries(all.at(-1) ?? {})) {
      for (const { [file]: each } of all)
        if (each && shapeOf(each) === shapeOf(last)) map.addFileCoverage({ ...last, b: each.b });
    }
    return map;
  }

  get #file(): string {
    return join(this.#folder, "state.json");
  }
}

/** Without statements and columns, which differ if no test has loaded the file: Jest then compiles it in another way. */
function shapeOf({ branchMap }: FileCoverageData): string {
  return JSON.stringify(
    Object.values(branchMap).map(({ type, loc, locations }) => [type, loc.start.line, locations.length]),
  );
}
