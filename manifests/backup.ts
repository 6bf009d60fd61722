import type { batch, core } from "@pulumi/kubernetes/types/input";
import {
  type BackupSpec,
  backupClaimName,
  backupJobName,
  bindingJobName,
  type EtcdSpec,
  longestPause,
  serviceUrl,
} from "../config";
import { FOR_PULUMI, SNAPSHOT_FOR } from "./annotations";
import { type BackupSource, backupContainers } from "./backup-containers";
import { backupJobSpec, DEADLINE_SECONDS, KEPT_SECONDS, shellContainer } from "./backup-pod";
import { labels } from "./labels";
import { SNAPSHOTS_PATH } from "./place";
import { synthesize } from "./synthesize";
import type { KubeObject, MemberSpec } from "./types";
import { backupVolumes, SNAPSHOTS_VOLUME } from "./volumes";

/** How old the last good snapshot can be while every scheduled one succeeds, in seconds. */
export function oldestBackupSeconds({ schedule }: BackupSpec): number {
  return longestPause(schedule)! + DEADLINE_SECONDS;
}

/**
 * The CronJob that takes snapshots, if the config asks for it. It has the cluster's name without a suffix, because
 * CronJob names have the same length limit as cluster names.
 */
export function renderBackup(spec: EtcdSpec): KubeObject[] {
  const { backup } = spec;
  if (!backup) return [];
  const object = synthesize(spec, "backup", {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name: spec.name, namespace: spec.namespace, labels: labels(spec, "backup") },
    spec: {
      schedule: backup.schedule,
      timeZone: "UTC",
      concurrencyPolicy: "Forbid",
      // The Service routes to one ready member. etcdctl refuses to take a snapshot from several endpoints.
      jobTemplate: {
        metadata: { labels: labels(spec, "backup") },
        spec: jobSpec(spec, backup, { url: serviceUrl(spec) }),
      },
    } satisfies batch.v1.CronJobSpec,
  });
  return [object];
}

/** What an update needs to take one snapshot. */
interface SingleBackup extends BackupSource {
  /** Identifies the update. */
  update: string;
}

/** Takes one snapshot, before an update. `spec` has the TLS settings of the running members. */
export function renderBackupJob(spec: MemberSpec, backup: BackupSpec, { update, ...source }: SingleBackup): KubeObject {
  return synthesize(spec, "backup-job", {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      name: backupJobName(spec),
      namespace: spec.namespace,
      labels: labels(spec, "backup"),
      annotations: { [SNAPSHOT_FOR]: update },
    },
    spec: { ...jobSpec(spec, backup, source), backoffLimit: 1, ttlSecondsAfterFinished: KEPT_SECONDS },
  });
}

function jobSpec(spec: MemberSpec, backup: BackupSpec, source: BackupSource): batch.v1.JobSpec {
  const containers = backupContainers(spec, backup, source);
  const { nodeSelector = spec.pod?.nodeSelector, affinity } = spec.jobs ?? {};
  return backupJobSpec(spec, { ...containers, nodeSelector, affinity, volumes: backupVolumes(spec) });
}

/** Mounts the PVC of `renderBackupClaim`, if any, where the snapshots run, so that it is bound before the first one. */
export function renderBackupBinding(spec: EtcdSpec): KubeObject[] {
  if (!spec.backup?.volume || !("size" in spec.backup.volume)) return [];
  const { image } = spec.backup;
  const { nodeSelector = spec.pod?.nodeSelector, affinity } = spec.jobs ?? {};
  const volumeMounts = [{ name: SNAPSHOTS_VOLUME, mountPath: SNAPSHOTS_PATH }];
  const object = synthesize(spec, "binding-job", {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: bindingJobName(spec), namespace: spec.namespace, labels: labels(spec, "backup") },
    spec: backupJobSpec(spec, {
      containers: [shellContainer(spec, { image }, "bind", "true", { volumeMounts })],
      nodeSelector,
      affinity,
      volumes: [{ name: SNAPSHOTS_VOLUME, persistentVolumeClaim: { claimName: backupClaimName(spec) } }],
    }),
  });
  return [object];
}

/** The PersistentVolumeClaim for snapshots; none if the config has no `backup`, or names an existing PVC. */
export function renderBackupClaim(spec: EtcdSpec): KubeObject[] {
  const { volume } = spec.backup ?? {};
  if (!volume || !("size" in volume)) return [];
  const object = synthesize(spec, "backup-claim", {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: {
      name: backupClaimName(spec),
      namespace: spec.namespace,
      labels: labels(spec, "backup"),
      // Some volumes are provisioned only when the first pod mounts them.
      annotations: FOR_PULUMI,
    },
    spec: {
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: volume.size } },
      storageClassName: volume.class,
    } satisfies core.v1.PersistentVolumeClaimSpec,
  });
  return [object];
}
