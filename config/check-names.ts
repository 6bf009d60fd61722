/** The values of `rollout.skipChecks`. Their table is in engine/scheduling/named-checks.ts. */
export const CHECK_NAMES = [
  "admission",
  "quota",
  "objects",
  "nodes",
  "placementPolicy",
  "eviction",
  "features",
  "diskSpace",
] as const;

export type CheckName = (typeof CHECK_NAMES)[number];
