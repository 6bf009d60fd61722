import { effectOf, type PlanStep } from "../plan";
import type { Signing } from "./token-signing";

/*
 * When etcd stops accepting the token that a client got for its password (see server/auth in etcd's source).
 *
 * A simple token exists only in the memory of the members that were running when it was issued, and each of them drops
 * it after five minutes without a request. So it survives neither a restart nor the client's move to another member. It
 * also contains a Raft index that a member waits for before it answers, and a restore resets that index.
 *
 * A JWT contains the revision of the auth store, which every change to any user or role increments.
 */

export interface TokenEvent {
  /** For the warning. */
  cause: string;
  /** Absent if the tokens of all users are affected. */
  user?: string;
  /** Whether etcd stalls requests with an old token, so that clients get no error that would make them sign in again. */
  hangs?: boolean;
}

/** How a step invalidates tokens; undefined if it does not. */
export function tokenEventOf(step: PlanStep, signing: Signing): TokenEvent | undefined {
  if (effectOf(step) === "replace-data") return { cause: "replacing the data", hangs: signing === "simple" };
  if (step.during === "users") {
    if (signing !== "simple") return { cause: "a change of any user or role" };
    return step.kind === "set-password" ? { cause: "a new password", user: step.user } : undefined;
  }
  const cause = signing === "jwt" ? undefined : memberChange(step);
  if (!cause) return undefined;
  return { cause: signing === "changing" ? "the change of the JWT signing method or its key" : cause };
}

function memberChange(step: PlanStep): string | undefined {
  const changesMembers = ["add", "start", "promote", "remove"].includes(step.kind);
  if (step.during === "replace") return changesMembers ? "replacing a member" : undefined;
  if (["restart", "pause"].includes(effectOf(step))) return "restarting members";
  return changesMembers ? "adding or removing members" : undefined;
}

/** The steps during which etcd still checks tokens. */
export function whileAuthenticating(steps: PlanStep[]): PlanStep[] {
  const end = steps.findIndex(({ kind }) => kind === "disable");
  return end < 0 ? steps : steps.slice(0, end);
}
