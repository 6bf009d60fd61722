import { chosenFlags, type EtcdSpec, keyName } from "../../config";
import { expected, type LivePod, type Member, type MemberAddress, type MemberStatus, tolerate } from "../ports";
import { CALL_DEADLINE_MS, type Cluster } from "./cluster";

/** Raised when members have different data. Whichever member it names, all members refuse clients and no pod is ready. */
export const CORRUPT = "CORRUPT";

/** A cluster that has a quorum and an active `CORRUPT` alarm. */
export interface Corruption {
  members: Member[];
  leader: string | undefined;
  /** IDs that the alarm names; `0` if etcd cannot tell. */
  blamed: string[];
  /** The name of the damaged member, if it is known for certain and all other members are running. */
  damaged: string | undefined;
  /** A member that answers. */
  address: MemberAddress;
}

/** Queries the pods even though they are not ready. Undefined if there is no `CORRUPT` alarm, or no quorum. */
export async function readCorruption(cluster: Cluster, pods: LivePod[]): Promise<Corruption | undefined> {
  if (pods.some(({ ready }) => ready)) return undefined;
  const publicStatus = await Promise.all(pods.map((pod) => cluster.publicStatus(pod).catch(tolerate("no-answer"))));
  const pod = pods.find((_, index) => publicStatus[index]?.leads && publicStatus[index].alarm !== undefined);
  if (!pod) return undefined;
  try {
    const { alarms, version } = await cluster.status(pod);
    const blamed = blamedIn(alarms);
    if (blamed.length === 0) return undefined;
    const address = await cluster.address(pod);
    const members = await cluster.ports.etcd.memberList(address, CALL_DEADLINE_MS);
    const othersRun = members.every(({ id }) => id === blamed[0] || publicStatus.some((each) => each?.id === id));
    const isCertain = blamed.length === 1 && members.length > 2 && blamesByMajority(cluster.spec, version);
    const damaged = isCertain && othersRun ? members.find(({ id }) => id === blamed[0])?.name : undefined;
    return { members, leader: pod.name, blamed, damaged, address };
  } catch (error) {
    return void expected(error, "no-answer");
  }
}

/** The IDs that the alarm names. */
export function blamedIn(alarms: MemberStatus["alarms"]): string[] {
  return alarms.filter(({ name }) => name === CORRUPT).map(({ member }) => member);
}

/**
 * The periodic check, and every check in etcd 3.5, blames the member that differs from the leader, even if the leader
 * is the damaged one.
 */
function blamesByMajority(spec: EtcdSpec, version: string): boolean {
  return (
    !version.startsWith("3.5.") && !Object.keys(chosenFlags(spec)).some((flag) => flag.endsWith("corrupt-check-time"))
  );
}

/** Explains what happened, and how to recover without losing the good copies. */
export function corruptionText({ members, blamed, damaged }: Corruption): string {
  const names = members.filter(({ id }) => blamed.includes(id)).map(({ name }) => name);
  const raised = `the ${CORRUPT} alarm is raised${names.length > 0 ? ` for ${names.join(", ")}` : ""}, so all members refuse clients`;
  if (names.length === 0 && !blamed.includes("0"))
    return `${raised}. The damaged member has left: run \`etcdctl alarm disarm\``;
  if (members.length === 1) return `${raised}. No other member has the data: restore a snapshot`;
  if (damaged !== undefined)
    return `${raised}. The others have good data, and need no restore or recovery: name ${damaged} in ${keyName("rollout.replace")}, with a new value. That disarms the alarm, then replaces the member`;
  return `${raised}. etcd may blame the wrong one: while all members run, find the one that differs from the majority (etcdctl endpoint hashkv --cluster). Run \`etcdctl alarm disarm\`, then replace that member with a new value of ${keyName("rollout.replace")}. If the alarm returns too soon, remove the member first (etcdctl member remove)`;
}
