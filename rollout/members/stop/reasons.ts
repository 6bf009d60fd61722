import type { HostSpec } from "../../../config";
import type { KubeObject } from "../../../manifests";
import type { Journal } from "../../cluster";
import type { LivePod, LiveWorkload } from "../../ports";
import type { HealthCheck } from "../health-check";
import type { LeaderWatch } from "../leaderless";

/** What is to stop, and why. The reason decides what must be proven first. */
export type Stop = Restart | Drain | (Target & { reason: NoVote | Pause });

/** A member that may vote starts again on its data. With one or two voters, writes pause meanwhile, as the plan says. */
export interface Restart {
  /**
   * In both repairs of trust, members refuse the update's client. In the one that pauses writes, they also refuse each other.
   * `cut-off`: it runs without a leader. `rejoined`: it did so, until a member with the new template has dialled it.
   */
  reason:
    | "rolling-restart"
    | "rollback"
    | "revival"
    | "cut-off"
    | "rejoined"
    | "trust-repair"
    | "trust-repair-with-pause";
  pod: LivePod;
  /** With the template on which it is to start. */
  workload: LiveWorkload;
  /** For a caller that asks more of the others than their votes, such as ready pods. */
  health?: HealthCheck;
  /** For `cut-off`, which takes more than one look. */
  watch?: LeaderWatch | undefined;
  /** Gets the handover of a member that leads. Without it, that member keeps running, and the caller plans again. */
  journal?: Journal | undefined;
}

/** A voter sends its clients away before it is removed. That never pauses writes. */
export interface Drain {
  reason: "removal";
  pod: LivePod;
  health: HealthCheck;
}

/** The member is a learner, has left the cluster, or belongs to one that has never had a leader. */
type NoVote = "learner" | "removed" | "never-formed";

/** These end the service of the whole cluster, because the config or the command asks for that. */
type Pause = "restore" | "discard" | "destroy";

export type Target =
  /** Its controller or systemd starts it again. */
  | { pod: LivePod }
  /** The pods from this ordinal on, by an apply of the workload with so many replicas. */
  | { scaled: KubeObject; replicas: number; fieldManager?: string }
  /** All pods, with their workload. */
  | { deleted: LiveWorkload }
  /** The units on these hosts. A destroy also removes their other files. */
  | { units: string[] }
  /** The unit on a machine that the config has dropped. */
  | { dropped: HostSpec; owner: string };

/** The member leads, and another voter could take over. */
export const LEADS = Symbol();

/** What a proof finds: nothing, a leader, or what there is to wait for. */
export type StopProblem = string | typeof LEADS | undefined;

/** The part of a workload that scales it, and leaves its other fields to their managers. */
export function scaling({ object }: LiveWorkload, replicas: number, fieldManager: string): Target {
  const { apiVersion, kind, metadata } = object;
  return {
    scaled: { apiVersion, kind, metadata: { name: metadata.name, namespace: metadata.namespace } },
    replicas,
    fieldManager,
  };
}

/** A budget counts ready pods, so it could forbid the very restarts that make pods ready again. */
export function overridesBudget(reason: Stop["reason"], { ready }: LivePod): boolean {
  return (
    reason === "trust-repair-with-pause" ||
    (!ready && ["rollback", "revival", "cut-off", "rejoined", "learner"].includes(reason))
  );
}
