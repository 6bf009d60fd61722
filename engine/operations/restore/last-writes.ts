import { REVISION_BUMP } from "../../../manifests";
import { comparePositions, compareRevisions, type Position } from "../../requests";
import type { Reading } from "./stopped-volumes";

/* Decides from the stopped members' volumes whether a restore or recovery may delete them. Pure. */

export type WithData = Reading & { position: Position };

/** The volumes with data, the newest first. */
export function byAge(readings: Reading[]): WithData[] {
  return readings
    .filter((each): each is WithData => each.position !== undefined)
    .sort((a, b) => comparePositions(b.position, a.position) || (b.position.applied ?? 0) - (a.position.applied ?? 0));
}

/** The volumes with the newest data, unless a copy at `kept` has all of it. If `kept` is unknown, it proves nothing. */
export function unsaved(readings: Reading[], kept: Position | undefined): WithData[] {
  const [newest, ...others] = byAge(readings);
  if (!newest || (kept && comparePositions(newest.position, kept) <= 0)) return [];
  return [newest, ...others.filter(({ position }) => comparePositions(position, newest.position) === 0)];
}

/**
 * A leader that stops hands over, and a client that signs in adds a log entry. Such entries look like a new lease, so they
 * must be saved, too. But clients need not wait for that if a volume that is deleted later has them. Returns that volume.
 */
export function laterSource(newest: WithData[], kept: Position | undefined, first: string): WithData | undefined {
  return newest.find(({ name, position }) => name !== first && kept && compareRevisions(position, kept) === 0);
}

/** Every acknowledged write is on a majority of the volumes. `earlier`: how many were read before they were deleted. */
export function isMajority(readings: Reading[], members: number, earlier: number): boolean {
  return 2 * (readings.filter(({ position }) => position?.applied).length + earlier) > members;
}

/** Whether only a restore can have raised the revision this far above `old`, which need not be the last one. */
export function isBumped({ revision }: Position, old: number): boolean {
  return revision - old > Number(REVISION_BUMP) / 2;
}
