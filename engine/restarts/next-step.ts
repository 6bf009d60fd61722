import type { Scheme } from "../../config";
import { peerScheme, type Stage } from "../../manifests";
import { createdAfter } from "../members";
import type { RestartAction } from "../plan";
import { handoverBefore } from "./handover";
import type { MemberState } from "./member-states";
import { nextToRestart, toRegisterFirst } from "./turns";

/** The target of a rolling restart. */
export interface RestartTarget {
  to: Stage;
  /** Hash of the new template. */
  hash: string;
  peerUrl: (ordinal: number, scheme: Scheme) => string;
}

/** The progress of a rolling restart. */
export interface RestartState {
  members: MemberState[];
  /** Name of the leader; absent if it is not known. */
  leader?: string | undefined;
  /** The members whose data differs from the majority's. */
  odd?: string[];
  /** Whether this rolling restart has set its template. */
  templateSet: boolean;
}

/**
 * When a step may run. An `immediately` step only registers a member under the URL on which it listens, so a quorum is
 * enough. All other steps wait until the members are healthy.
 */
type When = "immediately" | "before the template" | "in turn";

/** The next step of a rolling restart, and when it may run. */
export type NextStep = RestartAction & { when: When };

/**
 * The next step of a rolling restart, or undefined if it is finished. This function alone defines the order of the
 * steps. A preview calls it repeatedly, simulating each step with `after`. An update observes the cluster, performs the
 * step, and observes again.
 */
export function nextStep(state: RestartState, target: RestartTarget): NextStep | undefined {
  const { members, leader } = state;
  const cutOff = members.find((member) => isCutOff(member, target));
  if (cutOff) {
    const kind = hasTemplate(cutOff, target) ? "register-final" : "register-both";
    return { kind, member: cutOff.name, when: "immediately" };
  }
  const pending = members.filter((member) => !hasTemplate(member, target));
  if (!state.templateSet) {
    const [first] = toRegisterFirst(members, pending, leader, (member) => hasTargetUrl(member, target));
    const action: RestartAction = first ? { kind: "register-both", member: first.name } : { kind: "template" };
    return { ...action, when: "before the template" };
  }
  const withExtraUrl = members.find((member) => hasTemplate(member, target) && !hasOnlyTargetUrl(member, target));
  if (withExtraUrl) return { kind: "register-final", member: withExtraUrl.name, when: "immediately" };
  const next = nextToRestart(pending, leader);
  return next && { ...turnOf(next, state, target), when: "in turn" };
}

function turnOf(next: MemberState, { members, leader, odd }: RestartState, target: RestartTarget): RestartAction {
  const handover = handoverBefore(next, members, leader, odd);
  if (handover) return handover;
  // If no member is ready, no member can accept the registration.
  const canRegister = members.some(({ ready }) => ready);
  if (canRegister && !hasTargetUrl(next, target)) return { kind: "register-both", member: next.name };
  return { kind: "restart", member: next.name };
}

/** The state after a step. */
export function after(state: RestartState, step: RestartAction, target: RestartTarget): RestartState {
  switch (step.kind) {
    case "template":
      return { ...state, templateSet: true };
    case "move-leader":
      return { ...state, leader: step.successor };
    default: {
      const age = step.kind === "restart" && createdAfter(state.members);
      const members = state.members.map((each) =>
        each.name === step.member ? { ...done(each, step, target), ...age } : each,
      );
      return { ...state, members };
    }
  }
}

function done(member: MemberState, { kind }: RestartAction, { to, hash, peerUrl }: RestartTarget): MemberState {
  const url = (scheme: Scheme) => peerUrl(member.ordinal, scheme);
  if (kind === "register-both") return { ...member, peerUrls: [url("http"), url("https")] };
  if (kind === "register-final") return { ...member, peerUrls: [url(peerScheme(to))] };
  return { ...member, peerUrls: urlsOf(member, peerUrl), stage: to, templateHash: hash, ready: true };
}

/** A member's peer URLs. If the cluster did not answer, they are derived from the stage of the member's pod. */
function urlsOf({ peerUrls, ordinal, stage }: MemberState, peerUrl: RestartTarget["peerUrl"]): string[] {
  return peerUrls ?? [peerUrl(ordinal, peerScheme(stage))];
}

/** Whether the member's pod was created from the new template. */
function hasTemplate({ templateHash }: MemberState, { hash }: RestartTarget): boolean {
  return templateHash === hash;
}

/**
 * Whether the member is registered under the URL that it uses on the new stage, so that the others find it after its
 * restart.
 */
function hasTargetUrl(member: MemberState, { to, peerUrl }: RestartTarget): boolean {
  return urlsOf(member, peerUrl).includes(peerUrl(member.ordinal, peerScheme(to)));
}

/** Whether the member is registered only under its final URL. */
export function hasOnlyTargetUrl(member: MemberState, target: RestartTarget): boolean {
  return urlsOf(member, target.peerUrl).length === 1 && hasTargetUrl(member, target);
}

/**
 * Whether the member listens on a URL under which it is not registered: its pod was recreated before its turn. The
 * other members then cannot find it.
 */
export function isCutOff(member: MemberState, { peerUrl }: Pick<RestartTarget, "peerUrl">): boolean {
  return !urlsOf(member, peerUrl).includes(peerUrl(member.ordinal, peerScheme(member.stage)));
}
