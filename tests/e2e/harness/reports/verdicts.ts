import { RowFile } from "./rows";

/** Names of the steps that only measure: the limits are in the other tests of their `describe`. */
export const MEASURING = { change: "is carried out", fault: "is survived" } as const;

/** A test that failed, and the full name of its `describe`. */
export interface Failure {
  block: string;
  test: string;
}

export interface Judged {
  /** What was expected of the row and did not hold. Default: nothing. */
  missed?: string[];
}

const failures = new RowFile<Failure>("failures.jsonl");

export function recordFailure(failure: Failure): void {
  failures.add(failure);
}

/** Rows are measured before they are tested. The tests decide whether one failed, so that no limit is written twice. */
export class JudgedRows<Row extends Judged> {
  readonly #file: RowFile<{ row: Row; measuredIn: string }>;

  constructor(name: string) {
    this.#file = new RowFile(name);
  }

  add(row: Row): void {
    this.#file.add({ row, measuredIn: expect.getState().currentTestName ?? "" });
  }

  /** The rows of this run; undefined if there are none. */
  read(): Row[] | undefined {
    const failed = failures.read() ?? [];
    return this.#file.read()?.map(({ row, measuredIn }) => ({ ...row, missed: missedBy(measuredIn, failed) }));
  }
}

function missedBy(measuredIn: string, failed: Failure[]): string[] {
  return failed
    .filter(({ block, test }) => [test, ...Object.values(MEASURING)].some((name) => `${block} ${name}` === measuredIn))
    .map(({ test }) => test);
}

/** The cell that names a row, with a mark if the row failed. */
export function marked(cell: string, { missed = [] }: Judged): string {
  return missed.length === 0 ? cell : `${cell}. **FAILED** ${missed.map((what) => `"${what}"`).join(", ")}`;
}
