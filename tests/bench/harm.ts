import { isUp, type PodEvent } from "../e2e/harness/evidence/timeline";
import type { WriterResult } from "../e2e/harness/load/writers";
import type { Harm } from "./report/results";

export interface Seen {
  writers: WriterResult[];
  pods: PodEvent[];
  endedAt: number;
}

export const sum = (values: number[]): number => values.reduce((a, b) => a + b, 0);

/** How long fewer than two of the three pods were ready. */
export function withoutQuorumMs({ pods, endedAt }: Omit<Seen, "writers">): number {
  const ready = new Set<string>();
  let total = 0;
  for (const [index, { at, gone, pod }] of pods.entries()) {
    if (!gone && isUp(pod)) ready.add(pod.uid);
    else ready.delete(pod.uid);
    const next = pods[index + 1];
    // The initial pods arrive one by one, but form one state.
    if (ready.size < 2 && !next?.initial) total += Math.max(0, Math.min(next?.at ?? endedAt, endedAt) - at);
  }
  return total;
}

/** What clients went through in all of these observations together. */
export function harmOf(seen: Seen[]): Harm {
  const writers = seen.flatMap((each) => each.writers);
  const failed = (client: string) => sum(writers.filter(({ name }) => name === client).map((each) => each.failed));
  return {
    writes: sum(writers.map((each) => each.acknowledged + each.failed)),
    failed: { go: failed("go"), node: failed("node") },
    longestMs: Math.max(...writers.map((each) => each.longestMs)),
    withoutQuorumMs: sum(seen.map(withoutQuorumMs)),
  };
}
