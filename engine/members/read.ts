import {
  CALL_DEADLINE_MS,
  type Cluster,
  type Corruption,
  FatalError,
  type Journal,
  ordinalOf,
  readCorruption,
} from "../cluster";
import type { LivePod, LiveWorkload, Member } from "../ports";

/** All members and pods at one moment, including those that are being added or have left. */
export interface Members {
  workload: LiveWorkload;
  pods: LivePod[];
  members: Member[];
  /** Name of the leader; absent if it is not known. */
  leader: string | undefined;
  /** Set while the CORRUPT alarm is raised. */
  corruption?: Corruption;
}

export async function readMembers(cluster: Cluster, journal: Journal): Promise<Members> {
  const { ports, spec } = cluster;
  const workload = await cluster.workload();
  if (!workload) throw new FatalError("ETCD_CHANGED_EXTERNALLY", `${spec.workload.kind} ${spec.name} is gone`);
  const pods = await cluster.allPods();
  const corruption = await readCorruption(cluster, pods);
  if (corruption) return { workload, pods, members: corruption.members, leader: corruption.leader, corruption };
  const members = await cluster.members(pods);
  const { leader: id } = await cluster.askAny(pods, (address) => ports.etcd.status(address, CALL_DEADLINE_MS));
  const leader = members.find((member) => member.id === id)?.name;
  journal.leads(leader);
  return { workload, pods, members, leader };
}

export function memberAt(cluster: Cluster, ordinal: number, members: Member[]): Member | undefined {
  return members.find((member) => ordinalOf(cluster.spec, member) === ordinal);
}
