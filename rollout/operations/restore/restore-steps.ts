import { type EtcdSpec, isSnapshot, memberName, withoutToken } from "../../../config";
import { type Effect, type PlanStep, wordsFor } from "../../cluster";
import { claimName } from "../../data";
import type { Restore } from "../../requests";
import { isProven, type RestoreState } from "./restore-state";
import { firstOf } from "./survivors";

const EFFECTS = {
  verify: "none",
  compare: "none",
  save: "none",
  stop: "pause",
  "check-unused": "none",
  "delete-volume": "delete-volume",
  write: "replace-data",
  start: "pause",
  "delete-others": "delete-volume",
  resume: "pause",
  "call-off": "none",
} as const satisfies Record<string, Effect>;

type Kind = keyof typeof EFFECTS;

export interface RestoreStep extends PlanStep {
  kind: Kind;
}

/**
 * The steps that are left until the first member serves the data. The others are added afterwards, as after a change of
 * `replicas`. A preview prints this list, and an update does it.
 */
export function restoreSteps(state: RestoreState, spec: EtcdSpec): RestoreStep[] {
  const { restore, goal = restore.token } = state;
  const pass = passOf(goal);
  return kindsOf(state, spec).map((kind) => {
    const members = membersOf(kind, state, spec);
    // A new cluster has no clients to keep waiting, and no data to lose.
    const effect = restore.members === 0 ? "none" : EFFECTS[kind];
    const text = `${pass}: ${textOf(kind, goal, members.join(", "), spec)}`;
    return { kind, members, pass, effect, text, ...(spec.hosts && { onHosts: true }) };
  });
}

/** The end of a restore whose workload was deleted before it gave up a volume. */
export function callOffStep({ token }: Restore): PlanStep {
  const pass = passOf(token);
  return { kind: "call-off", pass, effect: "none", text: `${pass}: ${textOf("call-off", token, "", {})}` };
}

function passOf(goal: string): string {
  return isSnapshot(goal) ? "restore" : "recover";
}

/**
 * No member stops before the data has passed its trial and the present data is saved. The volumes of the other members
 * stay until the first one serves.
 */
function kindsOf(state: RestoreState, spec: EtcdSpec): Kind[] {
  const { restore, goal, first, runs, answers, serves, claims } = state;
  const { token, phase, served } = restore;
  if (goal === undefined) return [...only(phase === "stopped", "resume"), "call-off"];
  if (phase === "written" && goal === token) return [...only(!serves, "start"), "delete-others"];
  const needsTrial = !isProven(state, spec);
  return [
    ...only(needsTrial, "verify"),
    ...only(needsTrial && membersOf("compare", state, spec).length > 0, "compare"),
    ...only(phase === undefined && isSnapshot(goal) && answers, "save"),
    ...only(runs, "stop"),
    ...only(phase === "written" && !served, "check-unused"),
    ...only(claims.includes(claimName(spec, first)), "delete-volume"),
    "write",
    "start",
    "delete-others",
  ];
}

function only(condition: boolean, kind: Kind): Kind[] {
  return condition ? [kind] : [];
}

function membersOf(
  kind: Kind,
  { restore, goal = "", first, claims, survivors }: RestoreState,
  spec: EtcdSpec,
): string[] {
  const all = Array.from({ length: restore.members }, (_, ordinal) => memberName(spec, ordinal));
  switch (kind) {
    case "stop":
    case "resume":
      return all;
    case "compare":
      return survivors.flatMap(({ name, vitals }) => (vitals || name === withoutToken(goal) ? [] : [name]));
    case "delete-others":
      return all.filter((_, ordinal) => ordinal !== first && claims.includes(claimName(spec, ordinal)));
    case "check-unused":
      return [memberName(spec, firstOf(spec, restore))];
    default:
      return [memberName(spec, first)];
  }
}

function textOf(kind: Kind, goal: string, members: string, spec: Pick<EtcdSpec, "hosts">): string {
  const source = withoutToken(goal);
  const { volume, volumes } = wordsFor(spec);
  switch (kind) {
    case "verify":
      return isSnapshot(goal)
        ? `verify the snapshot ${source}`
        : `copy the data of ${source} to another ${volume}, and verify it`;
    case "compare":
      return `look for newer data on the ${volumes} of ${members}`;
    case "save":
      return "save the present data as another snapshot";
    case "stop":
      return "stop all members";
    case "check-unused":
      return `check that no client has written to ${members}`;
    case "delete-volume":
      return `delete the ${volume} of ${members}`;
    case "write":
      return `write ${isSnapshot(goal) ? source : `the copy of the data of ${source}`} to a new ${volume} of ${members}`;
    case "start":
      return `start ${members}`;
    case "delete-others":
      return `delete the ${volumes} that are left`;
    case "resume":
      return "start all members again, with the data that they had";
    case "call-off":
      return `call off ${goal}, and delete its trial`;
  }
}
