import {
  type EtcdSpec,
  type HostSpec,
  inUrl,
  MAX_REPLICAS,
  memberName,
  PEER_PORT,
  peerUrl,
  withoutToken,
} from "../../config";
import { type Bootstrap, settlesMember } from "../../manifests";
import type { LiveWorkload, Member, Ports } from "../ports";
import { platformPorts } from "./platform-ports";
import { readReplacement } from "./replacement";

/** How many members the cluster has. While `replicas` is being changed, this differs from the spec. */
export interface Size {
  /** The number of members, excluding one that is being added. All checks and restarts use this number. */
  members: number;
  /** Number of pods that the workload runs. */
  pods: number;
  /** The member that is being added. */
  joining?: Joining;
}

export interface Joining {
  ordinal: number;
  /** Whether its process has joined the cluster. */
  started: boolean;
}

/** Reads the size from the workload, and from the member list if a member answered. On hosts, uses the spec's size. */
export async function readSize(
  ports: Ports,
  spec: EtcdSpec,
  workload: LiveWorkload,
  members: Member[] | undefined,
  seen?: { bootstrap: Partial<Bootstrap> | undefined },
): Promise<Size> {
  const { replicas: pods } = workload;
  const port = platformPorts(ports).members;
  if (!port.bootstrap) return { members: spec.replicas, pods: spec.replicas };
  if (!members) return { members: settledSize(await port.bootstrap(spec), spec, pods), pods };
  const known = members.flatMap((member) => {
    const ordinal = ordinalOf(spec, member);
    return ordinal === undefined ? [] : [{ ...member, ordinal }];
  });
  const lastVoter = Math.max(-1, ...known.flatMap(({ isLearner, ordinal }) => (isLearner ? [] : [ordinal])));
  // A member that is being replaced always counts, even while it is missing from the member list.
  const { replacing } = readReplacement(workload);
  const replaced = replacing && namedOrdinal(spec, replacing);
  const isNewest = ({ isLearner, ordinal }: { isLearner: boolean; ordinal: number }) =>
    isLearner && ordinal > lastVoter && ordinal !== replaced;
  // Leave a learner alone if somebody added it in place of an existing member.
  const bootstrap = seen ? seen.bootstrap : known.some(isNewest) ? await port.bootstrap(spec) : undefined;
  const isJoining = (member: (typeof known)[number]) =>
    isNewest(member) && !settlesMember(spec, bootstrap, member.ordinal);
  const joining = known.find(isJoining);
  const listed = known.filter((member) => !isJoining(member)).map(({ ordinal }) => ordinal);
  const settled = replaced === undefined ? listed : [...listed, replaced];
  // In a migration, all members belong to the old StatefulSet until the first new member has joined.
  const none = spec.migrate ? 0 : pods;
  return {
    members: settled.length > 0 ? Math.max(...settled) + 1 : none,
    pods,
    ...(joining && { joining: { ordinal: joining.ordinal, started: joining.clientUrls.length > 0 } }),
  };
}

/** The number of members if none answers. A pod may belong to a new member that has not been promoted yet. */
function settledSize(bootstrap: Partial<Bootstrap> | undefined, spec: EtcdSpec, pods: number): number {
  const settled = Array.from({ length: pods }, (_, ordinal) => settlesMember(spec, bootstrap, ordinal));
  return settled.lastIndexOf(true) + 1 || pods;
}

/**
 * A member's ordinal, or undefined if it does not belong to the workload. A member that has not started yet has no name
 * in the member list, but its URL contains the name of its pod.
 */
export function ordinalOf(spec: EtcdSpec, { name, peerUrls }: Pick<Member, "name" | "peerUrls">): number | undefined {
  const isMember = (ordinal: number) =>
    memberName(spec, ordinal) === name ||
    (["http", "https"] as const).some((scheme) => peerUrls.includes(peerUrl(spec, ordinal, scheme)));
  return Array.from({ length: spec.hosts?.members.length ?? MAX_REPLICAS }, (_, ordinal) => ordinal).find(isMember);
}

export function isRegisteredAt({ peerUrls }: Member, { address }: Pick<HostSpec, "address">): boolean {
  return peerUrls.some((url) => url.endsWith(`//${inUrl(address)}:${PEER_PORT}`));
}

/** The ordinal of the member that the value of `rollout.replace` or `rollout.recover` names. */
export function namedOrdinal(spec: EtcdSpec, { token }: { token: string }): number {
  return ordinalOf(spec, { name: withoutToken(token), peerUrls: [] })!;
}
