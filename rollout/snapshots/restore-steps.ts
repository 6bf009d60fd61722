import { isSnapshot, memberName, withoutToken } from "../../config";
import type { Effect, PlanStep, Restore } from "../cluster";
import { allSteps } from "../walk";

/** A restore at one moment. */
export interface RestoreState extends Pick<Restore, "token" | "phase"> {
  /** Name of the first member, which gets the data. */
  first: string;
  /** Whether the snapshot was found, and is not damaged. */
  verified: boolean;
  /** Whether the present data was saved, or need not be. */
  saved: boolean;
  /** Whether members run. */
  runs: boolean;
  /** Whether the first member has a volume, which a new one replaces. */
  former: boolean;
  /** Whether the first member serves the restored data. */
  serves: boolean;
  /** Whether the other members have volumes. */
  others: boolean;
}

export interface RestoreStep {
  kind: "verify" | "save" | "stop" | "copy" | "delete-volume" | "write" | "start" | "delete-others";
}

/**
 * The next step of a restore; undefined if the first member serves the restored data. The others are added afterwards, as
 * after a change of `replicas`. Preview and update both take their steps from here.
 *
 * Nothing is stopped before the snapshot is verified and the present data is saved. The volumes of the other members are
 * kept until the first one serves: if the data cannot be restored, theirs is still there.
 */
export function nextRestoreStep(state: RestoreState): RestoreStep | undefined {
  const { token, first, phase, verified, saved, runs, former, serves, others } = state;
  if (phase === "written") {
    if (!serves) return { kind: "start" };
    return others ? { kind: "delete-others" } : undefined;
  }
  if (!verified) return { kind: "verify" };
  if (phase === undefined && !saved) return { kind: "save" };
  if (phase === "emptied") return { kind: "write" };
  if (runs) return { kind: "stop" };
  if (withoutToken(token) === first && phase !== "copied") return { kind: "copy" };
  return { kind: former ? "delete-volume" : "write" };
}

/** The state after a step. */
function afterStep(state: RestoreState, { kind }: RestoreStep): RestoreState {
  switch (kind) {
    case "verify":
      return { ...state, verified: true };
    case "save":
      return { ...state, saved: true };
    case "stop":
      return { ...state, phase: "begun", runs: false };
    case "copy":
      return { ...state, phase: "copied", others: true };
    case "delete-volume":
      return { ...state, former: false };
    case "write":
      return { ...state, phase: "written" };
    case "start":
      return { ...state, serves: true };
    case "delete-others":
      return { ...state, others: false };
  }
}

const EFFECTS: Record<RestoreStep["kind"], Effect> = {
  verify: "none",
  save: "none",
  stop: "pause",
  copy: "none",
  "delete-volume": "delete-volume",
  write: "replace-data",
  start: "pause",
  "delete-others": "delete-volume",
};

/** All steps that are left. `all`: the names of the members; `withVolume`: of those that have a volume. */
export function restoreSteps(observed: RestoreState, all: string[] = [], withVolume: string[] = []): PlanStep[] {
  const { first, phase, runs, former, others } = observed;
  // A new cluster has no clients to keep waiting, and no data to lose.
  const isNew = phase === undefined && !runs && !former && !others;
  const several: Partial<Record<RestoreStep["kind"], string[]>> = {
    stop: all,
    "delete-others": withVolume.filter((name) => name !== first),
  };
  return allSteps(observed, nextRestoreStep, afterStep).steps.map(({ kind }) => ({
    kind,
    members: several[kind] ?? [first],
    pass: "restore",
    effect: isNew ? "none" : EFFECTS[kind],
    text: restoreStepText(observed, { kind }),
  }));
}

/** The text of a step. A preview prints it, and an update records it. */
export function restoreStepText({ token, first }: Pick<RestoreState, "token" | "first">, step: RestoreStep): string {
  return `${isSnapshot(token) ? "restore" : "recover"}: ${textOf(token, first, step)}`;
}

function textOf(token: string, first: string, { kind }: RestoreStep): string {
  const source = withoutToken(token);
  switch (kind) {
    case "verify":
      return `verify the snapshot ${source}`;
    case "save":
      return "save the present data as another snapshot";
    case "stop":
      return "stop all members";
    case "copy":
      return `copy the data of ${first} to another volume`;
    case "delete-volume":
      return `delete the volume of ${first}`;
    case "write":
      return `write ${isSnapshot(token) ? source : `the data of ${source}`} to a new volume of ${first}`;
    case "start":
      return `start ${first}`;
    case "delete-others":
      return "delete the volumes that are left";
  }
}

/** The steps of a new cluster that begins with the data of a snapshot. */
export function firstRestoreSteps(spec: Parameters<typeof memberName>[0], token: string): PlanStep[] {
  const nothing = { saved: true, runs: false, former: false, others: false, verified: false, serves: false };
  return restoreSteps({ token, first: memberName(spec, 0), ...nothing });
}
