import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import istanbul, { type CoverageMap, type CoverageMapData } from "istanbul-lib-coverage";

/** One run of Jest. */
export interface Run {
  commit: string;
}

interface State {
  runs: Run[];
  failed: string[];
}

interface JestResult {
  testResults: { name: string; status: string }[];
}

/** What the last long search has found. It takes an hour, so a file that has failed can be repeated alone. */
export class SimulationResults {
  readonly tally: string;
  readonly #folder: string;
  readonly #repository: string;
  #state: State = { runs: [], failed: [] };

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
    return this.#state.failed;
  }

  /** Where the next run writes `result.json` and its coverage. */
  get next(): string {
    return join(this.#folder, String(this.runs.length));
  }

  clear(): void {
    rmSync(this.#folder, { recursive: true, force: true });
    mkdirSync(this.#folder, { recursive: true });
    this.#state = { runs: [], failed: [] };
  }

  /** Throws if the run was interrupted, and has no result. */
  add(run: Run): void {
    const { testResults }: JestResult = JSON.parse(readFileSync(join(this.next, "result.json"), "utf8"));
    const failed = new Set(this.failed);
    for (const { name, status } of testResults) {
      const file = relative(this.#repository, name);
      if (status === "failed") failed.add(file);
      else failed.delete(file);
    }
    this.#state = { runs: [...this.runs, run], failed: [...failed] };
    writeFileSync(this.#file, JSON.stringify(this.#state));
  }

  /** A source file that has changed counts only with the runs since then. */
  coverage(): CoverageMap {
    const all = this.runs.map(
      (_, index): CoverageMapData =>
        JSON.parse(readFileSync(join(this.#folder, String(index), "coverage-final.json"), "utf8")),
    );
    const map = istanbul.createCoverageMap();
    for (const [file, last] of Object.entries(all.at(-1) ?? {})) {
      const shape = JSON.stringify([last.statementMap, last.branchMap]);
      for (const { [file]: each } of all)
        if (each && JSON.stringify([each.statementMap, each.branchMap]) === shape) map.addFileCoverage(each);
    }
    return map;
  }

  get #file(): string {
    return join(this.#folder, "state.json");
  }
}
