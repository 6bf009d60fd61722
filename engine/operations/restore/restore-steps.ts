import { type EtcdSpec, isSnapshot, memberName, memberNames, withoutToken } from "../../../config";
import { claimName } from "../../data";
import type { PlanStep, RestoreStep } from "../../plan";
import { owedBy, type Restore } from "../../requests";
import { isProven, type RestoreState } from "./restore-state";
import { firstOf } from "./survivors";

type Kind = RestoreStep["kind"];

/**
 * The remaining steps until the first member serves the data. A resize adds the other members afterwards. A preview
 * prints this list, and an update runs it.
 */
export function restoreSteps(state: RestoreState, spec: EtcdSpec): RestoreStep[] {
  const { restore, goal = restore.token } = state;
  const shared = { ...sourceFields(goal), isNewCluster: restore.members === 0, onHosts: spec.hosts !== undefined };
  return kindsOf(state, spec).map((kind) => ({ ...shared, kind, members: membersOf(kind, state, spec) }));
}

/** Cancels a restore whose workload was deleted before the restore had deleted any volume. */
export function callOffStep({ token }: Restore): PlanStep {
  return { ...sourceFields(token), kind: "call-off", members: [] };
}

function sourceFields(source: string): Pick<RestoreStep, "during" | "source"> {
  return { during: isSnapshot(source) ? "restore" : "recover", source };
}

/**
 * No member stops before the test restore has passed and the current data is saved. The other members' volumes are kept
 * until the first member serves.
 */
function kindsOf(state: RestoreState, spec: EtcdSpec): Kind[] {
  const { restore, goal, first, runs, answers, serves, claims } = state;
  const { token, phase, served } = restore;
  if (goal === undefined) return [...only(phase === "stopped", "resume"), "call-off"];
  if (phase === "written" && goal === token) return [...only(!serves, "start"), "delete-others"];
  const needsTrial = !isProven(state, spec);
  return [
    ...only(owedBy(restore, goal) !== undefined, "save"),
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
  const all = memberNames({ ...spec, replicas: restore.members });
  switch (kind) {
    case "stop":
    case "resume":
      return all;
    case "compare":
      return survivors.flatMap(({ name, publicStatus }) => (publicStatus || name === withoutToken(goal) ? [] : [name]));
    case "delete-others":
      return all.filter((_, ordinal) => ordinal !== first && claims.includes(claimName(spec, ordinal)));
    case "check-unused":
      return [memberName(spec, firstOf(spec, restore))];
    default:
      return [memberName(spec, first)];
  }
}
