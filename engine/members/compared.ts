import type { LivePod, MemberStatus } from "../ports";
import type { Voter } from "./health";

/** The pod of a voter whose data is compared. */
export interface Compared extends LivePod {
  /** The member's name, which differs from the pod's if its host was removed from the config. */
  member?: string;
  /** Saves a round trip if a health check has just read it. */
  status?: MemberStatus | undefined;
}

export function comparedOf(voters: Voter[] = []): Compared[] {
  return voters.map(({ pod, status }) => ({ ...pod, status }));
}

export function nameOf({ name, member = name }: Compared): string {
  return member;
}
