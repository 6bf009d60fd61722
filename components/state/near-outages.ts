import type { NearOutages } from "./outputs";

/** The output that makes the program fail, so that a scheduled update alerts someone. */
export function nearOutagesOutput(lines: string[], at: number): NearOutages | undefined {
  return lines.length > 0 ? { at, lines } : undefined;
}
