import type { KubeObject } from "../../manifests";
import { DeadlineError, type KubeCluster } from "../cluster";
import type { LivePod, LiveWorkload } from "../ports";
import { isPastReturn, readLedger } from "../requests";
import { type Pvc, readClaims } from "./claim";
import { holdsOnlyMemberData, readVolumes, type Volume } from "./content";
import { hasNoData } from "./lost-data";
import { isForeign } from "./ownership";
import { isVerified } from "./volumes";

/** A workload whose members have never had data, as after its objects were applied to an empty Kubernetes cluster. */
export interface Blank {
  workload: LiveWorkload;
  claims: (KubeObject & Pvc)[];
}

export interface BlankEvidence {
  /** The uids of PVCs that an earlier update found blank before it stopped their pods. */
  known: string[];
  /** Whether the user has given up whatever is on a volume on which no member has started. */
  givesUp: boolean;
}

/** A new pod needs this long to pull its image, start, and find that it has no data. */
const VERDICT_MS = 60_000;

/** Undefined if any member has data, or may have. `fresh` returns the cluster without cached reads. */
export async function findBlank(
  cluster: KubeCluster,
  fresh: () => KubeCluster,
  { known, givesUp }: BlankEvidence,
): Promise<Blank | undefined> {
  // A crashing container shows its exit only between two starts, so the evidence is collected over time.
  const seen = new Set<string | undefined>();
  let next = cluster;
  const look = async (): Promise<{ done: Blank | undefined } | string> => {
    const current = next;
    next = fresh();
    const found = await readCandidate(current);
    if (!found) return { done: undefined };
    const { workload, pods, volumes } = found;
    const isStopped = replicasOf(workload.declared) === 0;
    for (const volume of volumes) {
      const { uid } = volume.claim.metadata;
      const pod = pods.find(({ ordinal }) => ordinal === volume.ordinal);
      if (hasNoData(pod) || isUnused(volume, workload, givesUp) || (isStopped && known.includes(uid!))) seen.add(uid);
    }
    const unknown = volumes.find(({ claim }) => !seen.has(claim.metadata.uid));
    if (unknown) return `${unknown.claim.metadata.name} may have data`;
    if (volumes.length < workload.replicas) return "not every member has a volume";
    return { done: { workload, claims: volumes.map(({ claim }) => claim) } };
  };
  try {
    return await cluster.wait("ETCD_DATA_LOST", "the members to start", look, { deadlineMs: VERDICT_MS });
  } catch (error) {
    if (error instanceof DeadlineError) return undefined;
    throw error;
  }
}

function isUnused({ content, claim }: Volume, workload: LiveWorkload, givesUp: boolean): boolean {
  return content === "no-volume" || (content === "untouched" && (givesUp || holdsOnlyMemberData(claim, workload)));
}

function replicasOf(workload: KubeObject | undefined): number | undefined {
  return (workload?.spec as { replicas?: number } | undefined)?.replicas;
}

/** Undefined if there is any sign of data, of a restore that owns the volumes, or of a cluster that is forming. */
async function readCandidate(
  cluster: KubeCluster,
): Promise<{ workload: LiveWorkload; pods: LivePod[]; volumes: Volume[] } | undefined> {
  const { spec } = cluster;
  const [workload, pods] = await Promise.all([cluster.workload(), cluster.allPods()]);
  if (!workload || pods.some(({ ready }) => ready)) return undefined;
  const [claims, { restoring }, bootstrap] = await Promise.all([
    readClaims(cluster),
    readLedger(cluster, workload),
    cluster.platform.members.bootstrap!(spec),
  ]);
  if (claims.some(({ claim }) => isVerified(claim) || isForeign(claim, spec))) return undefined;
  if (restoring && (restoring.members > 0 || (isPastReturn(restoring) && claims.length > 0))) return undefined;
  if (bootstrap?.ETCD_INITIAL_CLUSTER_STATE === "new" && workload.replicas > 0) return undefined;
  const volumes = await readVolumes(cluster, pods, workload.replicas);
  const runs = volumes.some(({ content }) => content === "written" || content === "unformed");
  return runs ? undefined : { workload, pods, volumes };
}
