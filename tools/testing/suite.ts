import type { Tally } from "../tally.ts";

export interface Suite {
  /** Present if its files can run, and be resumed, one by one. */
  files?: string[];
  /** The projects of jest.config.js that it runs as a part of CI. */
  projects?: string[];
  /** Whether it runs beside the suites after it, in the CPU time that they leave. */
  fillsWaits?: boolean;
  /** `behind`: other suites, which get the CPU first. */
  run(files: string[], behind?: Promise<unknown>): Promise<Tally>;
}
