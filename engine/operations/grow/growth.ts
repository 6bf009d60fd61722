import { type CodedProblem, describeProblem, type EtcdSpec, memberName, problem } from "../../../config";
import { FatalError, type KubeCluster, type KubeObservation, templateStorage } from "../../cluster";
import {
  asksOtherSize,
  claimName,
  isLess,
  isMisplaced,
  keptOrdinals,
  type Pvc,
  readClaim,
  storageOverride,
} from "../../data";
import type { PlanStep } from "../../plan";
import { expected } from "../../ports";

/**
 * This field manager applies only the size. The annotations have their own manager, because applying them under this one
 * would remove the size.
 */
const SIZE_MANAGER = "pulumi-etcd-volume-size";

/** Storage systems may take minutes for each volume. */
const GROWTH_DEADLINE_MS = 15 * 60_000;

/**
 * The ordinals of members whose volumes are smaller than the spec requires, or are still expanding. `fresh`: the ordinals
 * whose volumes the update recreates before this step.
 */
export async function smallVolumes(
  { cluster, workload }: Pick<KubeObservation, "cluster" | "workload">,
  spec: EtcdSpec,
  fresh: number[] = [],
): Promise<number[]> {
  const { storage } = spec;
  if (!workload) return [];
  const next = storageOverride(workload, spec) ?? templateStorage(workload);
  const isSmall = async (ordinal: number) => {
    if (fresh.includes(ordinal)) return isLess(next?.size, storage.size);
    const claim = await readClaim(cluster, ordinal);
    // A member that moves to another StorageClass gets a volume of the right size.
    return !isMisplaced(claim, storage) && whyUngrown(claim, storage.size) !== undefined;
  };
  const ordinals = [...new Set([...keptOrdinals(cluster, spec), ...fresh])].sort((a, b) => a - b);
  const small = await Promise.all(ordinals.map(isSmall));
  return ordinals.filter((_, index) => small[index]);
}

/** The step, as the preview shows it and the update records it. */
export function growthStep(spec: EtcdSpec, ordinals: number[]): PlanStep {
  const names = ordinals.map((ordinal) => memberName(spec, ordinal));
  return { kind: "grow-volumes", members: names, size: spec.storage.size };
}

/** Checks with a dry run whether these volumes can grow. Their StorageClass or a quota may forbid it. */
export async function growthProblems(
  cluster: KubeCluster,
  spec: EtcdSpec,
  ordinals: number[],
): Promise<CodedProblem[]> {
  for (const ordinal of ordinals) {
    const claim = await readClaim(cluster, ordinal);
    if (claim === undefined) continue;
    try {
      await resize(cluster, ordinal, spec.storage.size, true);
    } catch (error) {
      const rule = `PersistentVolumeClaim ${spec.namespace}/${claimName(spec, ordinal)} cannot grow: ${expected(error, "forbidden", "invalid").message}`;
      const fix = `Set it back to ${(claim as Pvc).spec?.resources?.requests?.storage}. If the storage system can grow volumes, set allowVolumeExpansion in the StorageClass to true`;
      return [{ code: "ETCD_VOLUME_UNAVAILABLE", path: "etcd:storage.size", value: spec.storage.size, rule, fix }];
    }
  }
  return [];
}

/**
 * Expands the volumes and waits until they reach the size. No member restarts. It does not wait for the file system,
 * which the kubelet expands by itself (with some drivers, only when the member restarts).
 */
export async function growVolumes(
  cluster: KubeCluster,
  { storage: { size } }: EtcdSpec,
  ordinals: number[],
): Promise<void> {
  for (const ordinal of ordinals) {
    const claim = await readClaim(cluster, ordinal);
    // Lowering the request recovers from a failed expansion. Kubernetes allows that while the request exceeds the
    // capacity.
    if (whyUngrown(claim, size) !== undefined && asksOtherSize(claim, size)) await resize(cluster, ordinal, size);
    await cluster.wait(
      "ETCD_VOLUME_UNAVAILABLE",
      `PersistentVolumeClaim ${claimName(cluster.spec, ordinal)} to grow to ${size}`,
      async () => {
        const growing = await readClaim(cluster, ordinal);
        const why = whyUngrown(growing, size);
        if (growing && why !== undefined && isInfeasible(growing)) throw infeasible(growing.metadata.name, size, why);
        return why ?? { done: undefined };
      },
      { deadlineMs: GROWTH_DEADLINE_MS },
    );
  }
}

/** Why a volume has not reached the size yet; undefined if it has, or if the PVC does not exist. */
function whyUngrown(claim: Pvc | undefined, size: string): string | undefined {
  const { spec, status } = claim ?? {};
  const asked = spec?.resources?.requests?.storage;
  if (isLess(asked, size)) return `it requests ${asked}`;
  const has = status?.capacity?.storage;
  const conditions = (status?.conditions ?? []).filter((condition) => condition.status === "True");
  if (!isLess(has, size) || conditions.some(({ type }) => type === "FileSystemResizePending")) return undefined;
  const reasons = conditions.map(({ type, message }) => (message ? `${type}: ${message}` : type));
  return [`it has ${has}`, ...reasons].join("; ");
}

/**
 * Whether the storage system has rejected the current request for good. The status of a previous request lingers for a
 * while.
 */
function isInfeasible(claim: Pvc): boolean {
  const { allocatedResources, allocatedResourceStatuses } = claim.status ?? {};
  const tried = allocatedResources?.storage;
  // Older releases of Kubernetes say "Failed".
  const isFinal = /Resize(Infeasible|Failed)$/.test(allocatedResourceStatuses?.storage ?? "");
  return isFinal && (tried === undefined || !asksOtherSize(claim, tried));
}

function infeasible(name: string, size: string, why: string): FatalError {
  const rule = `the storage system refuses to grow PersistentVolumeClaim ${name} to this size: ${why}`;
  return new FatalError(
    "ETCD_VOLUME_UNAVAILABLE",
    describeProblem(problem("storage.size", size, rule, "Set a smaller size, or the previous one")),
  );
}

async function resize({ ports: { kube }, spec }: KubeCluster, ordinal: number, storage: string, dryRun = false) {
  const metadata = { name: claimName(spec, ordinal), namespace: spec.namespace };
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata,
    spec: { resources: { requests: { storage } } },
  };
  await kube.apply(claim, { fieldManager: SIZE_MANAGER, dryRun });
}
