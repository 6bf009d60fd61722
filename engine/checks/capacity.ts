import { type CodedProblem, codedProblem, type EtcdSpec, keyName, quantityValue, quotaOf } from "../../config";
import { bytes, type Cluster, FULL, type Observation } from "../cluster";
import { type LivePod, tolerate } from "../ports";

/**
 * Whether the data fits the members of a spec. Each member, also a learner, compares its database file with its own quota,
 * and its alarm ends the writes of all.
 */

interface Database {
  member: string;
  size: number;
}

/** Why the running members must not get the quota of the spec. One that they have already, or a larger one, is no problem. */
export async function lowerQuotaProblems(
  { cluster, pods, size }: Observation,
  spec: EtcdSpec,
  previous?: EtcdSpec,
): Promise<CodedProblem[]> {
  if (!size?.members) return [];
  const wanted = quotaOf(spec);
  const asked = pods
    .filter(({ ready }) => ready)
    .map(async (pod) => ({ member: pod.name, ...(await cluster.storage(pod)) }));
  const answers = (await Promise.all(asked.map((each) => each.catch(tolerate("no-answer"))))).flatMap(
    (each) => each ?? [],
  );
  if (answers.length === 0 && previous && wanted < quotaOf(previous)) {
    const rule = `lowers the quota to ${bytes(wanted)}, and no member reports whether its database fits`;
    return [quotaProblem(spec, rule, "Set it back, and lower it when the members answer")];
  }
  const lowered = answers.filter(({ quota }) => quota === undefined || wanted < quota);
  return overQuota(spec, lowered, `in a separate update (${keyName("maintenance.defragment")})`);
}

/** Why new members cannot take the data of these pods. They copy the whole file, with its free space. */
export async function copyProblems(cluster: Cluster, pods: LivePod[]): Promise<CodedProblem[]> {
  const { spec } = cluster;
  const databases = await Promise.all(
    pods.map(async (pod) => ({ member: pod.name, size: await sizeOf(cluster, pod) })),
  );
  const shrink = "on every old member (`etcdctl compact REVISION`, then `etcdctl defrag`)";
  const problems = overQuota(spec, databases, shrink);
  const full = tooLarge(databases, quantityValue(spec.storage.size)!);
  if (!full) return problems;
  const rule = `${tooLittle(full)}: a new member would fill its volume`;
  return [
    ...problems,
    codedProblem("ETCD_VOLUME_UNAVAILABLE", "storage.size", spec.storage.size, rule, fixFor(full, shrink)),
  ];
}

/** The status comes first: `storage` needs the metrics port, which members of somebody else may lack. */
async function sizeOf(cluster: Cluster, pod: LivePod): Promise<number> {
  const status = await cluster.status(pod);
  return status.size ?? (await cluster.storage(pod).catch(tolerate("no-answer")))?.size ?? 0;
}

function overQuota(spec: EtcdSpec, databases: Database[], shrink: string): CodedProblem[] {
  const full = tooLarge(databases, quotaOf(spec));
  if (!full) return [];
  const rule = `a quota of ${bytes(quotaOf(spec))} ${tooLittle(full)}: when one member reaches its quota, all refuse writes`;
  return [quotaProblem(spec, rule, fixFor(full, shrink, QUOTA_FLAG in spec.extraArgs))];
}

const QUOTA_FLAG = "quota-backend-bytes";

function quotaProblem({ extraArgs, settings }: EtcdSpec, rule: string, fix: string): CodedProblem {
  return QUOTA_FLAG in extraArgs
    ? codedProblem("ETCD_DATABASE_FULL", `extraArgs.${QUOTA_FLAG}`, extraArgs[QUOTA_FLAG], rule, fix)
    : codedProblem("ETCD_DATABASE_FULL", "settings.quota", settings?.quota ?? "absent", rule, fix);
}

function tooLarge(databases: Database[], limit: number): Database | undefined {
  return databases.filter(({ size }) => size > FULL * limit).sort((a, b) => b.size - a.size)[0];
}

function tooLittle({ member, size }: Database): string {
  return `is too small for the database of ${member}, which is ${bytes(size)} and may fill ${100 * FULL}% of it at most`;
}

function fixFor({ size }: Database, shrink: string, inBytes = false): string {
  const enough = inBytes ? 2 * size : `${Math.ceil((2 * size) / 1024 ** 2)}Mi`;
  return `Set it to ${enough}, for example. Or make the database smaller first, ${shrink}`;
}
