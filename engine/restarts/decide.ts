import { isDeepStrictEqual } from "node:util";
import type { ClusterHealth } from "../members";
import type { RestartAction } from "../plan";
import type { LivePod, LiveWorkload, Member } from "../ports";
import { type NextStep, nextStep, type RestartState, type RestartTarget } from "./next-step";
import type { LiveVersions } from "./versions";

/** The state of the members at one moment. */
export interface RestartObservation {
  workload: LiveWorkload | undefined;
  pods: LivePod[];
  members: Member[];
  /** Why the member list could not be read, although some members are ready. */
  silence?: string | undefined;
  versions: LiveVersions;
  state: RestartState;
  /** The only member that is down, if a restart may bring it back. */
  down: string | undefined;
  /** The health of all members except `down`. */
  health: ClusterHealth;
}

export type Wait =
  { for: "health" | "member-list" | "member-down" | "next-observation" } | { for: "registration"; step: RestartAction };

export type Decision = { do: RestartAction } | { wait: Wait } | { isComplete: true };

/** Decides what a rolling restart does next. `last` is the previous step, unless that is known to be complete. */
export function decide(observed: RestartObservation, target: RestartTarget, last: RestartAction | undefined): Decision {
  // A restart is complete only when the whole cluster is healthy again.
  if (last?.kind === "restart" && !isFullyHealthy(observed))
    return { wait: { for: observed.down ? "member-down" : "health" } };
  const next = nextStep(observed.state, target);
  if (!next) return observed.silence ? { wait: { for: "member-list" } } : { isComplete: true };
  const { when, ...step } = next;
  const wait = when === "immediately" ? undefined : waitForHealth(observed, next);
  if (wait) return { wait };
  // Without this wait, a stale member list would make the registration repeat forever.
  const registers = step.kind === "register-both" || step.kind === "register-final";
  return registers && isDeepStrictEqual(step, last) ? { wait: { for: "registration", step } } : { do: step };
}

export function isFullyHealthy({ health, down }: RestartObservation): boolean {
  return health.isHealthy && down === undefined;
}

function waitForHealth({ state, down, health, silence }: RestartObservation, step: NextStep): Wait | undefined {
  // While a member is down, nothing may change, unless the step may bring that member back.
  const mayHelp = step.when === "before the template" || (step.kind !== "template" && step.member === down);
  if (down !== undefined && !mayHelp) return { for: "member-down" };
  if (!health.isHealthy) return { for: "health" };
  if (silence) return { for: "member-list" };
  // If no pod is ready, `nextStep` skips the registration. That is wrong if a member has answered since: observe again.
  return health.members.length > 0 && !state.members.some(({ ready }) => ready)
    ? { for: "next-observation" }
    : undefined;
}
