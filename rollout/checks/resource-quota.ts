import { backupClaimName, type CodedProblem, codedProblem, memberName, quantityValue } from "../../config";
import type { KubeObject } from "../../manifests";
import { bytes, type KubeCluster } from "../cluster";
import { claimNames, may } from "../data";

type Amounts = Record<string, string>;

interface Container {
  restartPolicy?: string;
  resources?: { requests?: Amounts; limits?: Amounts };
}

export interface PodResources {
  containers?: Container[];
  initContainers?: Container[];
}

interface Quota {
  spec?: { scopes?: string[]; scopeSelector?: object };
  status?: { hard?: Amounts; used?: Amounts };
}

/** Sums of fractions are not exact. */
const ROUNDING = 1e-6;

/**
 * The problems that all members and their volumes together exceed a ResourceQuota, which a dry run of one pod does not show.
 * `pod`: that of a member from now on; absent if none gets a new one. Quotas with scopes are left out.
 */
export async function quotaSumProblems(cluster: KubeCluster, pod: PodResources | undefined): Promise<CodedProblem[]> {
  const { ports, spec } = cluster;
  const { namespace } = spec;
  if (!(await may(cluster, { group: "", resource: "resourcequotas", verb: "list", namespace }))) return [];
  const all: (KubeObject & Quota)[] = await ports.kube.list("v1", "ResourceQuota", namespace);
  const quotas = all.filter((quota) => !quota.spec?.scopes?.length && !quota.spec?.scopeSelector);
  if (quotas.length === 0) return [];
  const [present, sizes] = await Promise.all([presentPods(cluster), missingClaims(cluster)]);
  // Members that are to leave are restarted first.
  const members = Math.max(spec.replicas, present.length);
  const forPods = (key: string): number =>
    pod ? members * usage(pod, key) - sum(present.map((each) => usage(each, key))) : 0;
  const more = (key: string): number => forPods(key) + sum(sizes.map((size) => claimUsage(size, key)));
  return quotas.flatMap(({ metadata, status: { hard = {}, used = {} } = {} }) =>
    Object.entries(hard).flatMap(([key, limit]) => {
      const [needed, left] = [more(key), amount(limit) - amount(used[key])];
      if (needed <= ROUNDING || needed <= left + ROUNDING) return [];
      const rule = `${members} members and the volumes need ${shown(key, needed)} more of ${key}, and ResourceQuota ${metadata.name} has ${shown(key, Math.max(left, 0))} left`;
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
  if (key === "requests.storage") return "etcd:storage.size or etcd:backup.volume.size";
  return /(pods|claims)$/.test(key) ? "etcd:replicas" : "etcd:resources or etcd:replicas";
}

async function presentPods(cluster: KubeCluster): Promise<PodResources[]> {
  const names = (await cluster.allPods()).map(({ ordinal }) => memberName(cluster.spec, ordinal));
  const pods = await Promise.all(names.map((name) => cluster.get("v1", "Pod", name)));
  return pods.flatMap((pod) => (pod ? [pod.spec as PodResources] : []));
}

/** The sizes of the PersistentVolumeClaims that are still to be made. */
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

/** Init containers run one after the other, before the rest. Those with a restart policy are sidecars. */
function usage({ containers = [], initContainers = [] }: PodResources, key: string): number {
  if (/^(count\/)?pods$/.test(key)) return 1;
  const [, kind, name = key] = /^(requests|limits)\.(.+)$/.exec(key) ?? [];
  const of = ({ resources: { requests = {}, limits = {} } = {} }: Container): number =>
    amount(kind === "limits" ? limits[name] : (requests[name] ?? limits[name]));
  const lasting = [...containers, ...initContainers.filter(({ restartPolicy }) => restartPolicy === "Always")];
  return Math.max(sum(lasting.map(of)), ...initContainers.map(of));
}

const amount = (quantity = "0"): number => quantityValue(String(quantity)) ?? 0;
const sum = (numbers: number[]): number => numbers.reduce((total, each) => total + each, 0);
const shown = (key: string, value: number): string =>
  /memory|storage$/.test(key) ? bytes(value) : String(Number(value.toFixed(3)));
