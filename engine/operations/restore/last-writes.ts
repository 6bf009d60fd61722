import { REVISION_BUMP } from "../../../manifests";
import { comparePositions, type Position } from "../../requests";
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

/** Clients need not wait for the snapshot of the last writes if a volume that is deleted later has them. */
export function laterSource(newest: WithData[], first: string): WithData | undefined {
  return newest.find(({ name }) => name !== first);
}

/** Every acknowledged write is on a majority of the volumes. `earlier`: how many were read before they were deleted. */
export function isMajority(readings: Reading[], members: number, earlier: number): boolean {
  return 2 * (readings.filter(({ position }) => position?.applied).length + earlier) > members;
}

/** Whether only a restore can have raised the revision this far above `old`, which need not be the last one. */
export function isBumped({ revision }: Position, old: number): boolean {
  return revision - old > Number(REVISION_BUMP) / 2;
}
