import type { WriterResult } from "../e2e/harness/load/writers";
import type { Harm } from "./report/results";

export const sum = (values: number[]): number => values.reduce((a, b) => a + b, 0);

export function harmOf(writers: WriterResult[]): Harm {
  const failed = (client: string) => sum(writers.filter(({ name }) => name === client).map((each) => each.failed));
  return {
    writes: sum(writers.map((each) => each.acknowledged + each.failed)),
    failedOnce: failed("go"),
    failedRetrying: failed("node"),
    longestMs: Math.max(...writers.map((each) => each.longestMs)),
  };
}
