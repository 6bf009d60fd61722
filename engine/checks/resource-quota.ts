import { backupClaimName, type CodedProblem, codedProblem, keyName, memberName } from "../../config";
import type { KubeCluster } from "../cluster";
import { claimNames } from "../data";
import { amount, type PodResources, ROUNDING, readQuotas, shownAmount, sum, usage } from "../scheduling";

/**
 * Reports if all members and their volumes together exceed a ResourceQuota, which a dry run of one pod does not show.
 * `pod`: a member's next pod; undefined if no member gets a new pod. Quotas with scopes are ignored.
 */
export async function quotaSumProblems(cluster: KubeCluster, pod: PodResources | undefined): Promise<CodedProblem[]> {
  const { spec } = cluster;
  const { namespace } = spec;
  const all = (await readQuotas(cluster)) ?? [];
  const quotas = all.filter((quota) => !quota.spec?.scopes?.length && !quota.spec?.scopeSelector);
  if (quotas.length === 0) return [];
  const [current, sizes] = await Promise.all([currentPods(cluster), missingClaims(cluster)]);
  // Members that will be removed are restarted first, so they count too.
  const members = Math.max(spec.replicas, current.length);
  const forPods = (key: string): number =>
    pod ? members * usage(pod, key) - sum(current.map((each) => usage(each, key))) : 0;
  const more = (key: string): number => forPods(key) + sum(sizes.map((size) => claimUsage(size, key)));
  return quotas.flatMap(({ metadata, status: { hard = {}, used = {} } = {} }) =>
    Object.entries(hard).flatMap(([key, limit]) => {
      const [needed, left] = [more(key), amount(limit) - amount(used[key])];
      if (needed <= ROUNDING || needed <= left + ROUNDING) return [];
      const rule = `${members} members and the volumes need ${shownAmount(key, needed)} more of ${key}, and ResourceQuota ${metadata.name} has ${shownAmount(key, Math.max(left, 0))} left`;
      return [
        codedProblem(
          "ETCD_POD_REJECTED",
          "namespace",
          namespace,
          rule,
          `Lower ${keysFor(key)}, or have the quota raised`,
        ),
      ];
    }),
  );
}

function keysFor(key: string): string {
  if (key === "requests.storage") return `${keyName("storage.size")} or ${keyName("backup.volume.size")}`;
  return /(pods|claims)$/.test(key) ? keyName("replicas") : `${keyName("resources")} or ${keyName("replicas")}`;
}

async function currentPods(cluster: KubeCluster): Promise<PodResources[]> {
  const names = (await cluster.allPods()).map(({ ordinal }) => memberName(cluster.spec, ordinal));
  const pods = await Promise.all(names.map((name) => cluster.get("v1", "Pod", name)));
  return pods.flatMap((pod) => (pod ? [pod.spec as PodResources] : []));
}

/** The sizes of the PVCs that have yet to be created. */
async function missingClaims(cluster: KubeCluster): Promise<string[]> {
  const { spec } = cluster;
  const wanted = claimNames(spec).map((name) => ({ name, size: spec.storage.size }));
  const { volume } = spec.backup ?? {};
  if (volume && "size" in volume) wanted.push({ name: backupClaimName(spec), size: volume.size });
  const found = await Promise.all(wanted.map(({ name }) => cluster.get("v1", "PersistentVolumeClaim", name)));
  return wanted.filter((_, index) => !found[index]).map(({ size }) => size);
}

function claimUsage(size: string, key: string): number {
  if (key === "requests.storage") return amount(size);
  return /^(count\/)?persistentvolumeclaims$/.test(key) ? 1 : 0;
}
