import { keyName, peerUrl } from "../../config";
import type { Cluster } from "../cluster";
import { type ExitCause, type LivePod, tolerate } from "../ports";

/** How to replace a member whose data is gone. */
export function replaceAdvice(cluster: Cluster): string {
  return `its data is gone, and it can join only as a new member: name it in ${keyName("rollout.replace")}, with a new value, and run the update again. If most members have lost theirs, name one that has data in ${keyName("rollout.recover")} instead (${cluster.platform.words.recovery})`;
}

/** What to do if etcd cannot use the data of another release. */
function otherReleaseAdvice(): Partial<Record<ExitCause, string>> {
  return {
    "log-of-3.5": `its log has entries from etcd 3.5, which 3.7 cannot read: set ${keyName("version")} back to 3.6 and update, then set it to 3.7 again; that update first makes every member write a snapshot`,
    "v2-data": `it has v2 API data, and etcd 3.6 does not start with such data: set ${keyName("version")} back to 3.5, and see \`etcdutl check v2store\` and etcd's v2 migration guide`,
    "older-than-cluster": `the cluster runs with a newer release: set ${keyName("version")} back to that release, and update; a downgrade needs its own update`,
    "incompatible-version": `etcd does not let new members join while a downgrade is enabled: run \`etcdctl downgrade cancel\`, then update. If none is enabled, the cluster runs with a newer release: set ${keyName("version")} back to that release, and update`,
  };
}

const DATA_DIFFERS =
  "it may be the peer that is damaged, so do not replace a member until you know which (docs/recovery.md#members-whose-data-differs)";

function fullVolumeAdvice({ spec: { hosts, settings } }: Cluster): string {
  const more = hosts ? `free more space for ${hosts.dataDir}` : `raise ${keyName("storage.size")}`;
  return settings?.defragmentAtStart === undefined
    ? more
    : `${keyName("settings.defragmentAtStart")} needs free space for a second copy of the database: ${more}, or remove the key. The partial copy may stay on the disk (docs/production.md#disk-space)`;
}

/** Whether a member is down now because the data that it had is gone. */
export function hasLostData(pod: LivePod | undefined): boolean {
  return pod?.exit === "lost-data";
}

/** Whether a member is down now and has no data. It may never have had any. */
export function hasNoData(pod: LivePod | undefined): boolean {
  return hasLostData(pod) || pod?.exit === "not-joined";
}

/**
 * The name of the member that has exited because its data is gone, if it is the only one. The others are a majority,
 * and stay a cluster without it.
 */
export function lostMember(pods: LivePod[], replicas: number): string | undefined {
  const [lost, ...others] = pods.filter(hasNoData);
  return replicas > 2 && others.length === 0 ? lost?.name : undefined;
}

/** Why a member does not start, and what to do if it cannot recover by itself. `otherwise`: if its pod gives no reason. */
export function withAdvice(cluster: Cluster, pod: LivePod, otherwise = "is not ready"): string {
  const { failure, exit = "other" } = pod;
  const trouble = failure?.cause ?? pod.trouble ?? otherwise;
  if (exit === "full-volume") return `${trouble}; ${fullVolumeAdvice(cluster)}`;
  if (exit === "data-differs") return `${trouble}; ${DATA_DIFFERS}`;
  const advice = hasLostData(pod) ? replaceAdvice(cluster) : otherReleaseAdvice()[exit];
  return advice === undefined ? trouble : `${trouble}; ${advice}`;
}

/**
 * The name of the only member that is down, whose restart may make the cluster healthy again; `undefined` if there is
 * none. Restarting a member whose data is gone does not help, unless it was added to the cluster again.
 */
export async function fixedByRestart(cluster: Cluster, down: { name: string }[]): Promise<string | undefined> {
  const [name, ...others] = down.map((each) => each.name);
  if (name === undefined || others.length > 0) return undefined;
  const pods = await cluster.pods();
  const pod = pods.find((candidate) => candidate.name === name);
  if (!pod || !hasNoData(pod)) return name;
  return (await wasAddedAgain(cluster, pods, pod)) ? name : undefined;
}

/** Whether the member was removed and added again. Such a member has no name until it has started. */
async function wasAddedAgain(cluster: Cluster, pods: LivePod[], { ordinal }: LivePod): Promise<boolean> {
  const urls = (["http", "https"] as const).map((scheme) => peerUrl(cluster.spec, ordinal, scheme));
  const members = (await cluster.members(pods).catch(tolerate("no-answer"))) ?? [];
  return members.some(({ name, peerUrls }) => name === "" && peerUrls.some((url) => urls.includes(url)));
}

/** Whether the member that runs in a pod is not in the member list: it has lost its data and started a new cluster. */
export async function isUnknownMember(cluster: Cluster, name: string): Promise<boolean> {
  const pods = await cluster.pods();
  const pod = pods.find((candidate) => candidate.name === name);
  const id = pod && (await cluster.identity(pod).catch(tolerate("no-answer")));
  if (id === undefined) return false;
  const members = await cluster.members(pods).catch(tolerate("no-answer"));
  return members?.every((member) => member.id !== id) ?? false;
}
