import { memberName, peerUrl } from "../../config";
import { type MemberTls, peerScheme, type Stage, TLS_SETTINGS } from "../../manifests";
import type { LivePod, LiveWorkload, Member } from "../ports";
import { withTemplateStorage } from "./claim-template";
import { CALL_DEADLINE_MS, Cluster } from "./cluster";
import { readWorkload } from "./deletion";
import { readSize, type Size } from "./size";

/** The state of the cluster that decisions are based on, read at one moment. */
export interface Observation {
  /** Its spec has the present number of members, and the volumes that are in the workload. */
  cluster: Cluster;
  workload?: LiveWorkload;
  /** Absent if there is no workload. */
  size?: Size;
  pods: LivePod[];
  /** Member list; absent if no member answered. */
  members?: Member[];
  /** Name of the member that leads; absent if no member answered. */
  leader?: string;
  /** Why no member answered. */
  silence?: string;
  /** TLS settings with which the running members were rendered; absent on a cluster without TLS. */
  liveTls?: MemberTls;
  /** TLS settings of the last update that succeeded, from the stack's state. Their Secrets stay until the next one does. */
  lastTls?: MemberTls;
}

/**
 * Reads the state of the cluster. If no member answers, the observation says so; if the API server does not answer,
 * this throws.
 */
export async function observe(asked: Cluster): Promise<Observation> {
  const workload = await readWorkload(asked);
  const liveTls = workload && tlsOf(workload);
  const cluster = new Cluster(asked.ports, withTemplateStorage(asked.spec, workload), liveTls);
  if (!workload) return { cluster, pods: [] };
  const all = await cluster.allPods();
  const answer = await askMembers(cluster, all);
  const size = await readSize(cluster.ports, cluster.spec, workload, answer.members);
  const pods = all.filter(({ ordinal }) => ordinal < size.members);
  return { cluster: cluster.ofSize(size.members), workload, size, pods, ...(liveTls && { liveTls }), ...answer };
}

async function askMembers(
  cluster: Cluster,
  pods: LivePod[],
): Promise<{ members?: Member[]; leader?: string; silence?: string }> {
  try {
    const members = await cluster.members(pods);
    const status = await cluster.askAny(pods, (address) => cluster.ports.etcd.status(address, CALL_DEADLINE_MS));
    const leader = members.find((member) => member.id === status.leader)?.name;
    return { members, ...(leader && { leader }) };
  } catch (error) {
    return { silence: (error as Error).message };
  }
}

/** TLS settings with which a workload was rendered. The engine stores them in an annotation. */
function tlsOf({ annotations }: LiveWorkload): MemberTls | undefined {
  const text = annotations[TLS_SETTINGS];
  return text ? (JSON.parse(text) as MemberTls) : undefined;
}

/**
 * The cluster once its first member runs, alone or next to members of another StatefulSet. `stage`: the stage on which it
 * starts. `count`: if more members than the first start together.
 */
export function withFirstMember(observation: Observation, stage: Stage, others: Member[] = [], count = 1): Observation {
  const { cluster, workload } = observation;
  const { templateAnnotations: annotations, updateRevision: revision } = workload!;
  const pods = Array.from({ length: count }, (_, ordinal): LivePod => {
    const name = memberName(cluster.spec, ordinal);
    return { name, uid: "", ordinal, revision, annotations, ready: true, terminating: false };
  });
  const own = pods.map(({ name, ordinal }): Member => {
    const peerUrls = [peerUrl(cluster.spec, ordinal, peerScheme(stage))];
    return { id: "", name, peerUrls, clientUrls: [], isLearner: false };
  });
  const size = { members: count, pods: count };
  return { ...observation, cluster: cluster.ofSize(count), size, pods, members: [...others, ...own] };
}
