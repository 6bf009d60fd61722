import { coerce, gte, valid } from "semver";
import { ETCD_BUGS, type EtcdBug, NEWEST_PATCHES } from "./bugs/table";
import type { RuleAndFix } from "./problems";

/** A minor release, such as `3.6`. Data format, protocol and flags depend on it. */
export type Minor = `${number}.${number}`;

/** The first release with /readyz and /livez, which the members' probes use. */
export const OLDEST_VERSION = "3.5.11";

export function isSupported(version: string): boolean {
  return isAtLeast(version, OLDEST_VERSION);
}

/** A suffix is ignored, because it often numbers the image of a release, as in `3.5.21-0`. */
export function isAtLeast(version: string, floor: string): boolean {
  return gte(coerce(version) ?? "0.0.0", floor);
}

/** The minor release of a version; `0.0` if the text is not a version. */
export function minorOf(version: string): Minor {
  const [major = 0, minor = 0] = /^(\d+)\.(\d+)/.exec(version)?.slice(1).map(Number) ?? [];
  return `${major}.${minor}`;
}

function parts(minor: Minor): [number, number] {
  const [major, release] = minor.split(".").map(Number);
  return [major!, release!];
}

/** Number of minor releases from `from` to `to`; negative if `to` is older, infinite if the major release differs. */
export function minorsBetween(from: Minor, to: Minor): number {
  const [[fromMajor, fromMinor], [toMajor, toMinor]] = [parts(from), parts(to)];
  if (fromMajor !== toMajor) return toMajor > fromMajor ? Number.POSITIVE_INFINITY : Number.NEGATIVE_INFINITY;
  return toMinor - fromMinor;
}

export function isNewerMinor(minor: Minor, than: Minor): boolean {
  return minorsBetween(than, minor) > 0;
}

/** The minor release that comes `steps` after this one. */
export function nextMinor(minor: Minor, steps = 1): Minor {
  const [major, release] = parts(minor);
  return `${major}.${release + steps}`;
}

/**
 * The oldest patch release from which etcd's upgrade guides allow an upgrade to a minor release. After an upgrade from an
 * older 3.5, removed members reappear in 3.6; older releases of 3.6 may not understand 3.7.
 */
const UPGRADE_FROM: Partial<Record<Minor, string>> = { "3.6": "3.5.26", "3.7": "3.6.11" };

/** The newest known patch release; undefined if the minor release is not known. */
export function newestPatch(minor: Minor): string | undefined {
  return NEWEST_PATCHES.find((version) => minorOf(version) === minor);
}

/** The patch release that fixes a bug of this version; undefined if it does not have the bug, or no patch release fixes it. */
export function fixOf({ since, fixed }: EtcdBug, version: string): string | undefined {
  const fix = fixed.find((each) => minorOf(each) === minorOf(version));
  if (fix === undefined || !valid(version) || isAtLeast(version, fix)) return undefined;
  return since === undefined || isAtLeast(version, since) ? fix : undefined;
}

/** The upgrade path from an etcd version that is too old to a supported one. */
export function upgradesToSupported(version: string): string[] {
  const oldest = minorOf(OLDEST_VERSION);
  const steps = minorsBetween(minorOf(version), oldest);
  const between = Array.from({ length: Number.isFinite(steps) ? steps - 1 : 0 }, (_, step) =>
    nextMinor(minorOf(version), step + 1),
  );
  return [...between, newestPatch(oldest)!];
}

/** Why members cannot go from one version to another by a rolling restart; undefined if they can. */
export function jumpProblem(from: string, to: string): RuleAndFix | undefined {
  const [old, next] = [minorOf(from), minorOf(to)];
  const steps = minorsBetween(old, next);
  if (Math.abs(steps) > 1) {
    const between = nextMinor(old, Math.sign(steps));
    return {
      rule: `must be at most one minor release away from the current version ${from}: etcd changes one minor release at a time`,
      fix: `Go to ${newestPatch(between) ?? between} first`,
    };
  }
  const floor = UPGRADE_FROM[next];
  if (steps < 1 || floor === undefined || isAtLeast(from, floor)) return undefined;
  return {
    rule: `requires ${floor} or later before the upgrade (etcd's upgrade guide), and the current version is ${from}`,
    fix: `Go to ${newestPatch(old) ?? floor} first`,
  };
}

/**
 * The release that a cluster must be upgraded to before members can be added; undefined if its version is sufficient.
 */
export function promotionFloor(version: string): string | undefined {
  const bugs = Object.values(ETCD_BUGS).flat();
  const fixes = bugs.flatMap((bug) => (bug.losesPromotion && fixOf(bug, version)) ?? []);
  return fixes.find((fix) => fixes.every((other) => isAtLeast(fix, other)));
}

/** Why members are not added to a cluster that runs a release below `promotionFloor`. */
export function promotionRisk(version: string): string {
  return `${version} may forget after a restart that a new member was promoted`;
}
