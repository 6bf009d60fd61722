import type { PublicStatus } from "../ports";

/** How far a copy of the data has come. Users and leases change without a new revision. */
export interface Position {
  revision: number;
  /** Absent, like `applied`, if only the database could be read. */
  authRevision?: number | undefined;
  /** The index of the last applied log entry. It also rises without a write, as in an election. */
  applied?: number | undefined;
}

export function positionOf({ revision = 0, authRevision, applied }: PublicStatus): Position {
  return { revision, authRevision, applied };
}

/** Positive if `a` is ahead of `b`, as far as both are known. */
export function comparePositions(a: Position, b: Position): number {
  return a.revision - b.revision || difference(a.authRevision, b.authRevision) || difference(a.applied, b.applied);
}

function difference(a: number | undefined, b: number | undefined): number {
  return a === undefined || b === undefined ? 0 : a - b;
}
