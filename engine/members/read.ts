import type { Bootstrap } from "../../manifests";
import {
  CALL_DEADLINE_MS,
  type Cluster,
  type Corruption,
  early,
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
  /** Undefined if they are missing, and on hosts, where each has its own. */
  bootstrap: Partial<Bootstrap> | undefined;
  /** Name of the leader; absent if it is not known. */
  leader: string | undefined;
  /** Set while the CORRUPT alarm is raised. */
  corruption?: Corruption;
}

/** With the `last` result, this usually takes one round trip. */
export async function readMembers(cluster: Cluster, journal: Journal, last?: Members): Promise<Members> {
  const { spec, platform } = cluster;
  cluster.prefetchCredentials();
  const likely = last && firstReady(last.pods);
  const guessed = likely && early(askMembers(cluster, last.pods));
  const [workload, pods, bootstrap] = await Promise.all([
    cluster.workload(),
    cluster.allPods(),
    platform.members.bootstrap?.(spec),
  ]);
  if (!workload) throw new FatalError("ETCD_CHANGED_EXTERNALLY", `${spec.workload.kind} ${spec.name} is gone`);
  const found = { workload, pods, bootstrap };
  const corruption = await readCorruption(cluster, pods);
  if (corruption) return { ...found, members: corruption.members, leader: corruption.leader, corruption };
  const answer = await (guessed && likely.uid === firstReady(pods)?.uid ? guessed : askMembers(cluster, pods));
  journal.leads(answer.leader);
  return { ...found, ...answer };
}

function firstReady(pods: LivePod[]): LivePod | undefined {
  return pods.find(({ ready }) => ready);
}

async function askMembers(cluster: Cluster, pods: LivePod[]): Promise<Pick<Members, "members" | "leader">> {
  const asked = early(cluster.askAny(pods, (address) => cluster.ports.etcd.status(address, CALL_DEADLINE_MS)));
  const members = await cluster.members(pods);
  const { leader } = await asked;
  return { members, leader: members.find(({ id }) => id === leader)?.name };
}

export function memberAt(cluster: Cluster, ordinal: number, members: Member[]): Member | undefined {
  return members.find((member) => ordinalOf(cluster.spec, member) === ordinal);
}
