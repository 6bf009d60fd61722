import type { Journal, Observation, Replacement } from "../../cluster";
import type { VolumeState } from "../../data";
import type { Members } from "../../members";
import type { LivePod, LiveWorkload, Member } from "../../ports";
import type { ReplacementState } from "./replacement-steps";

export type VolumeByEntry = (entry: ReplacementState["entry"]) => VolumeState;

/** Where a member runs during its replacement: a pod with its volume, or a host. */
export interface MemberSlot {
  readonly isBehindService?: boolean;
  /** The details of the old member's volume to record for a new replacement. */
  describe(observation: Observation): Promise<Pick<Replacement, "formerClaim" | "storage" | "proof">>;
  /** Whether this member list entry must be removed, even though it is not the recorded old member. */
  isStale(member: Member): Promise<boolean>;
  /** Reads the volume. What it means depends on the member list, which can be read at the same time. */
  volume(): Promise<VolumeByEntry>;
  /** The old member's process, if it can be asked to transfer the leadership. */
  previousPod(pods: LivePod[]): Promise<LivePod | undefined>;
  /** Verifies that a new volume will work. Throws if not. */
  prove?(workload: LiveWorkload, journal: Journal): Promise<void>;
  /** Cancels a replacement that is still at its volume probe. */
  drop?(): Promise<void>;
  /** Closes the bootstrap settings, so that no member can start there without data. */
  close(look: Members): Promise<void>;
  /** The next three methods return why their result is still pending. `admitted` is called before the member may join. */
  deleteVolume(look: Members): Promise<string>;
  createVolume?(look: Members, admitted: () => void): Promise<string>;
  letJoin(look: Members): Promise<string>;
  /** Annotates the volume as belonging to a member. */
  settle?(): Promise<void>;
}
