import type { Journal, Observation, Replacement } from "../../cluster";
import type { VolumeState } from "../../data";
import type { Members } from "../../members";
import type { LivePod, LiveWorkload, Member } from "../../ports";
import type { ReplacementState } from "./replacement-steps";

/** The place of one member during its replacement: a pod with its volume, or a host. */
export interface MemberSlot {
  readonly isBehindService?: boolean;
  /** What the record of a new replacement needs of the former member's volume. */
  describe(observation: Observation): Promise<Pick<Replacement, "formerClaim" | "storage" | "proof">>;
  /** Whether this entry of the member list must go, although it is not the recorded one. */
  isStale(member: Member): Promise<boolean>;
  volume(entry: ReplacementState["entry"]): Promise<VolumeState>;
  /** The process of the former member, if it can be asked to hand the leadership over. */
  formerPod(pods: LivePod[]): Promise<LivePod | undefined>;
  /** Shows that a new volume will work. Throws if not. */
  prove?(workload: LiveWorkload, journal: Journal): Promise<void>;
  /** Ends a replacement in its proof. */
  drop?(): Promise<void>;
  /** From now on, no member starts there without data. */
  close(): Promise<void>;
  /** These return why their result is not there yet. `admitted`: is called before the member may join. */
  deleteVolume(look: Members): Promise<string>;
  createVolume?(look: Members, admitted: () => void): Promise<string>;
  letJoin(look: Members): Promise<string>;
  /** Marks the volume as that of a member. */
  settle?(): Promise<void>;
}
