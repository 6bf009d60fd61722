import {
  type CodedProblem,
  chosenFlags,
  codedProblem,
  type EtcdSpec,
  keyName,
  quantityValue,
  quotaOf,
} from "../../config";
import { bytes, type Cluster, FULL, isOnKubernetes } from "../cluster";
import { readClaim } from "../data";
import { type LivePod, type MemberStorage, tolerate } from "../ports";
import { type Judged, judge } from "./named-checks";

/* A defragmentation writes a second copy of the database beside the first. */

/** The size of one write-ahead log file. etcd keeps five of them, and preallocates the next. */
const WAL_FILE = 64e6;
const WAL = 6 * WAL_FILE;

const THRESHOLD_FLAG = /^(experimental-)?bootstrap-defrag-threshold-megabytes$/;

/** A member whose disk has no space for the second copy. */
export interface Shortage {
  /** The space that it needs and has, as a clause. */
  text: string;
  /** How to add space, as an imperative clause. */
  fix: string;
}

/**
 * Undefined if the copy fits, or if that is not known. `grownTo`: the size to which its volume grows before the
 * defragmentation.
 */
export async function shortageOf(
  cluster: Cluster,
  pod: LivePod,
  { size, sizeInUse }: MemberStorage,
  grownTo?: string,
): Promise<Shortage | undefined> {
  const free = pod.freeBytes ?? (await estimatedFree(cluster, pod, size, grownTo));
  if (free === undefined || free >= sizeInUse) return undefined;
  const needs = `a second copy of its database needs ${bytes(sizeInUse)}`;
  const { spec } = cluster;
  if (spec.hosts)
    return {
      text: `${needs}, and ${bytes(free)} are free`,
      fix: `free more space for ${spec.hosts.dataDir} on ${pod.name}`,
    };
  const largest = Number.isFinite(quotaOf(spec)) ? Math.max(size, quotaOf(spec)) : size;
  return {
    text: `${needs}, and about ${bytes(free)} of its volume are free`,
    fix: `raise ${keyName("storage.size")} to ${Math.ceil((2 * largest + WAL) / FULL / 1024 ** 3)}Gi`,
  };
}

/** An estimate, because only the kubelet knows how full a volume is, and the update may not query it. */
async function estimatedFree(
  cluster: Cluster,
  { ordinal }: LivePod,
  database: number,
  grownTo: string | undefined,
): Promise<number | undefined> {
  const claim = isOnKubernetes(cluster) ? await readClaim(cluster, ordinal) : undefined;
  if (!claim) return undefined;
  // Some drivers grow the file system only when the pod restarts.
  const sizes = [claim.status?.capacity?.storage, claim.spec?.resources?.requests?.storage, grownTo];
  const capacity = Math.max(...sizes.map((each) => quantityValue(each ?? "0") ?? 0));
  // A new cluster has fewer WAL files, but all of its data has passed through them.
  const wal = Math.min(WAL, (2 + Math.floor(database / WAL_FILE)) * WAL_FILE);
  // A database larger than the capacity shows that the volume is a directory on the node's disk, with no size limit.
  return database < capacity ? Math.max(0, capacity - database - wal) : undefined;
}

/** Why a serving member would not start again with this spec: etcd exits if it cannot defragment at startup. */
export async function startSpaceProblem(
  cluster: Cluster,
  pod: LivePod,
  grownTo?: string,
): Promise<CodedProblem | undefined> {
  const setting = thresholdOf(cluster.spec);
  if (!setting || !pod.ready || pod.terminating) return undefined;
  const storage = await cluster.storage(pod).catch(tolerate("no-answer"));
  if (!storage || storage.size - storage.sizeInUse < setting.bytes) return undefined;
  const shortage = await shortageOf(cluster, pod, storage, grownTo);
  if (!shortage) return undefined;
  const rule = `keeps ${pod.name} from starting again: ${shortage.text}`;
  return codedProblem("ETCD_RESTART_BLOCKED", setting.path, setting.value, rule, `Remove the key, or ${shortage.fix}`);
}

/** Users can skip this check on Kubernetes, where the free space is an estimate. On hosts, it is measured. */
export function judgeSpace(spec: EtcdSpec, problems: CodedProblem[]): Judged {
  return spec.hosts ? { problems, warnings: [] } : judge(spec, "diskSpace", { problems });
}

function thresholdOf(spec: EtcdSpec): { bytes: number; path: string; value: string } | undefined {
  const [flag, mebibytes] = Object.entries(chosenFlags(spec)).find(([name]) => THRESHOLD_FLAG.test(name)) ?? [];
  if (!(Number(mebibytes) > 0)) return undefined;
  const own = spec.settings?.defragmentAtStart;
  const path = own === undefined ? `extraArgs.${flag}` : "settings.defragmentAtStart";
  return { bytes: Number(mebibytes) * 1024 ** 2, path, value: own ?? mebibytes! };
}
