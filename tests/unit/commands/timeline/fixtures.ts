import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { LastOperation } from "../../../../components/state/outputs";

/** The outputs of a cluster that got certificates of another CA; see fixtures/README.md. */
export const REISSUE = join(__dirname, "fixtures/reissue.json");
/** The writes of a client meanwhile. */
export const WRITES = join(__dirname, "fixtures/reissue-writes.jsonl");

export interface Outputs {
  lastOperation: LastOperation;
  members: { name: string }[];
}

export function recorded(): Outputs {
  return JSON.parse(readFileSync(REISSUE, "utf8"));
}

/** The same operation without its timeline, as old states have it. */
export function untimed(): Outputs {
  const { lastOperation, members } = recorded();
  const { __timeline: _, ...others } = lastOperation;
  return { lastOperation: others, members };
}
