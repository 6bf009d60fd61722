import type { batch, core } from "@pulumi/kubernetes/types/input";
import { ApiObject } from "cdk8s";
import type { Construct } from "constructs";
import {
  type BackupSpec,
  type BackupVolume,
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
import type { MemberSpec } from "./types";
import { backupVolumes, SNAPSHOTS_VOLUME } from "./volumes";

/** How old the last good snapshot can be while every scheduled one succeeds, in seconds. */
export function oldestBackupSeconds({ schedule }: BackupSpec): number {
  return longestPause(schedule)! + DEADLINE_SECONDS;
}

/**
 * Takes scheduled snapshots. It has the cluster's name without a suffix, because CronJob names have the same length
 * limit as cluster names.
 */
export class BackupCronJob extends ApiObject {
  constructor(scope: Construct, id: string, spec: EtcdSpec, backup: BackupSpec) {
    super(scope, id, {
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
  }
}

/** What an update needs to take one snapshot. */
export interface SingleBackup extends BackupSource {
  /** Identifies the update. */
  update: string;
}

/** Takes one snapshot, before an update. `spec` has the TLS settings of the running members. */
export class BackupJob extends ApiObject {
  constructor(scope: Construct, id: string, spec: MemberSpec, backup: BackupSpec, { update, ...source }: SingleBackup) {
    super(scope, id, {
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
}

function jobSpec(spec: MemberSpec, backup: BackupSpec, source: BackupSource): batch.v1.JobSpec {
  const containers = backupContainers(spec, backup, source);
  const { nodeSelector = spec.pod?.nodeSelector, affinity } = spec.jobs ?? {};
  return backupJobSpec(spec, { ...containers, nodeSelector, affinity, volumes: backupVolumes(spec) });
}

/** Mounts the volume for the snapshots where their pods run, so that it is bound before the first snapshot. */
export class BindingJob extends ApiObject {
  constructor(scope: Construct, id: string, spec: EtcdSpec, { image }: BackupSpec) {
    const { nodeSelector = spec.pod?.nodeSelector, affinity } = spec.jobs ?? {};
    const volumeMounts = [{ name: SNAPSHOTS_VOLUME, mountPath: SNAPSHOTS_PATH }];
    super(scope, id, {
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
  }
}

/** The volume for the snapshots. */
export class BackupClaim extends ApiObject {
  constructor(scope: Construct, id: string, spec: EtcdSpec, volume: Extract<BackupVolume, { size: string }>) {
    super(scope, id, {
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
  }
}
