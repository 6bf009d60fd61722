import { isDeepStrictEqual } from "node:util";

/** What a resource that restarts members has recorded of its last update. */
export interface Recorded {
  steps: string[];
  restarts: { member: string; pass: string; durationMs: number; wasLeader: boolean }[];
  /** They have timestamps, so they differ if the resource took part in an update. */
  conditions?: unknown[];
}

/** In the order of an update. */
const TYPES = ["TrustBundle", "Rollout"] as const;

export type Records = Partial<Record<(typeof TYPES)[number], Recorded>>;

/** The records in a stack's exported state. */
export function recordsIn(state: string): Records {
  const { deployment } = JSON.parse(state) as { deployment: { resources?: { type: string; outputs?: unknown }[] } };
  const found = TYPES.flatMap((type) => {
    const resource = deployment.resources?.find((each) => each.type.endsWith(`dynamic/etcd:${type}`));
    return resource ? [[type, resource.outputs as Recorded] as const] : [];
  });
  return Object.fromEntries(found);
}

/** What an update did, from the records before and after it. A resource that took no part still has its old record. */
export function recordedBetween(before: Records, after: Records): Recorded {
  const parts = TYPES.flatMap((type) => {
    const part = after[type];
    return part?.steps && !isDeepStrictEqual(part.conditions, before[type]?.conditions) ? [part] : [];
  });
  // That of Rollout includes that of TrustBundle.
  const { steps = [], restarts = [] } = parts.at(-1) ?? {};
  return { steps, restarts };
}
