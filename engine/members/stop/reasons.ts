import type { HostSpec } from "../../../config";
import type { KubeObject } from "../../../manifests";
import type { Journal } from "../../cluster";
import type { LivePod, LiveWorkload } from "../../ports";
import type { HealthCheck } from "../health-check";
import type { LeaderWatch } from "../leaderless";

/** What to stop, and why. The reason determines what must be proven first. */
export type Stop = Restart | Drain | HeadStart | (Target & { reason: NoVote | Pause });

/** Restarts a member that may be voting, keeping its data. With one or two voters writes pause, as the plan says. */
export interface Restart {
  /**
   * With both `trust-repair` reasons, members reject the update's client. With `trust-repair-with-pause`, they also
   * reject each other. `cut-off` means that the member runs without a leader. `rejoined` means that it has a
   * leader only because others dial it. With `put-back`, a member on a host starts with its previous unit.
   */
  reason:
    | "rolling-restart"
    | "rollback"
    | "put-back"
    | "revival"
    | "cut-off"
    | "rejoined"
    | "trust-repair"
    | "trust-repair-with-pause";
  pod: LivePod;
  /** The workload with the template on which the member will start. */
  workload: LiveWorkload;
  /** For a caller that requires more from the other members than their votes, such as ready pods. */
  health?: HealthCheck;
  /** For `cut-off`, which takes more than one observation to prove. */
  watch?: LeaderWatch | undefined;
  /**
   * Records the handover if the member is the leader. Without a journal a leader keeps running, and the caller replans.
   */
  journal?: Journal | undefined;
}

/** Stops a voter so that its clients move away before it is removed. This never pauses writes. */
export interface Drain {
  reason: "removal";
  pod: LivePod;
  health: HealthCheck;
}

/** Deletes a follower's pod right before a restore stops all members. That is more than a disruption budget allows. */
interface HeadStart {
  reason: "head-start";
  pod: LivePod;
}

/** The member is a learner, has left the cluster, or belongs to a cluster that has never had a leader. */
type NoVote = "learner" | "removed" | "never-formed";

/** These take the whole cluster out of service, because the config or the command asks for it. */
type Pause = "restore" | "discard" | "destroy";

export type Target =
  /** One pod, which its controller or systemd starts again. */
  | { pod: LivePod }
  /** The pods from ordinal `replicas` upward, stopped by applying the workload with that many replicas. */
  | { scaled: KubeObject; replicas: number; fieldManager?: string }
  /** All pods, stopped by deleting their workload. */
  | { deleted: LiveWorkload }
  /** The units on these hosts. A destroy also removes the other files installed there. `ahead`: those that get a head start. */
  | { units: string[]; ahead?: string[] }
  /** The unit on a machine that was removed from the config. */
  | { dropped: HostSpec; owner: string };

/** Long enough for a leader to notice that its followers are gone. */
export const HEAD_START_MS = 500;

/** The member is the leader, and another voter could take over. */
export const LEADS = Symbol();

/** The result of a proof: a reason to wait, `LEADS`, or undefined if the member may stop. */
export type StopProblem = string | typeof LEADS | undefined;

/** A partial workload that sets only the replicas, and leaves the other fields to their managers. */
export function scaling({ object }: LiveWorkload, replicas: number, fieldManager: string): Target {
  const { apiVersion, kind, metadata } = object;
  return {
    scaled: { apiVersion, kind, metadata: { name: metadata.name, namespace: metadata.namespace } },
    replicas,
    fieldManager,
  };
}

/** A disruption budget counts ready pods, so it could block the very restarts that make pods ready again. */
export function overridesBudget(reason: Stop["reason"], { ready }: LivePod): boolean {
  return (
    reason === "trust-repair-with-pause" ||
    (!ready && ["rollback", "revival", "cut-off", "rejoined", "learner"].includes(reason))
  );
}
