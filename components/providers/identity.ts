import { randomUUID } from "node:crypto";
import type { EtcdSpec, Liveness } from "../../config";
import { ownerText } from "../../manifests";
import { claimCluster, demandOwnNamespace, deployedBackupSize, deployedVersion, livenessOf } from "../../rollout";
import type { CommonInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";

interface IdentityInputs extends CommonInputs {
  /** Organization, project and stack: the owner's name for people. */
  stack: string;
  /** Where the cluster is. Absent on hosts: there the rollout itself checks the owner. */
  place?: Pick<EtcdSpec, "name" | "namespace" | "workload">;
  createNamespace?: boolean;
  /** The owner from which to take over the cluster. */
  adopt?: string;
  /** Found by `check`: whether this update takes the cluster over. */
  adopts?: boolean;
  /** The owner's ID, which exists only in this stack's state. */
  ownerId?: string;
  /**
   * The version of etcd if the arguments have none. The program offers the package's default; `check` prefers the one in
   * the state, then that of a running cluster. It stays while `version` is set, so that a revert returns to it.
   */
  defaultVersion?: string;
  /** The default of `pod.liveness`: that of the running members, so that none restarts because of it. */
  liveness?: Liveness;
  /** The default of `backup.volume.size`. The program offers one for a new volume; `check` prefers that of an existing one. */
  backupSize?: string;
  /** On hosts: the default of `rollCall`. False for stacks of earlier releases, whose user data must not change. */
  rollCall?: boolean;
}

/**
 * The owner of the cluster: an ID that is created with the stack's state, and that stays if stack, project or backend
 * are renamed. It is the first resource of a cluster, so that an update of another stack's cluster fails before it
 * changes anything.
 */
export const identity: Methods<IdentityInputs, ProviderPorts | undefined> = {
  id: ({ ownerId }) => ownerId!,

  async check(ports, olds, { place, stack, adopt, createNamespace, defaultVersion, backupSize, dryRun }) {
    // A preview must not invent an ID, because the update would invent another one.
    const ownerId = olds.ownerId ?? (dryRun ? undefined : randomUUID());
    const kept = ownerId === undefined ? {} : { ownerId };
    if (!place) return { ...kept, rollCall: olds.ownerId === undefined || olds.rollCall === true };
    if (!ports) return kept;
    if (createNamespace && olds.ownerId === undefined) await demandOwnNamespace(ports, place);
    const owner = ownerText(stack, ownerId ?? "new");
    const step = await claimCluster(ports, place, { owner, adopt });
    if (step !== undefined && dryRun) ports.report.plan([step]);
    const adopts = step !== undefined;
    const isOpen = defaultVersion !== undefined && (olds.defaultVersion === undefined || adopts);
    const running = isOpen ? await deployedVersion(ports, place) : undefined;
    const workload = olds.ownerId === undefined || adopts ? await ports.kube.workload(place as EtcdSpec) : undefined;
    const isSizeOpen = backupSize !== undefined && (olds.backupSize === undefined || adopts);
    return {
      ...kept,
      adopts,
      defaultVersion: running ?? defaultVersion,
      ...(workload && { liveness: livenessOf(workload) }),
      backupSize: (isSizeOpen ? await deployedBackupSize(ports, place) : undefined) ?? backupSize,
    };
  },

  unforeseen: (olds, news) => ({
    defaultVersion: olds.defaultVersion ?? news.defaultVersion,
    ...(news.place && { liveness: olds.liveness ?? (olds.ownerId === undefined ? "process" : "read") }),
    backupSize: news.backupSize && (olds.backupSize ?? news.backupSize),
  }),

  // New values must reach the outputs: a preview takes a missing one for unknown, and all that follows from it.
  diff: (olds, news) =>
    olds.stack !== news.stack ||
    olds.defaultVersion !== news.defaultVersion ||
    olds.liveness !== news.liveness ||
    olds.backupSize !== news.backupSize ||
    olds.rollCall !== news.rollCall ||
    news.adopts === true,
};
