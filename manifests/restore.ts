import type { core } from "@pulumi/kubernetes/types/input";
import { memberName, peerUrl, restoreJobName, type Scheme } from "../config";
import { SNAPSHOT_FOR } from "./annotations";
import { backupContainer, backupJobSpec, KEPT_SECONDS, type PodParts } from "./backup-pod";
import { labels } from "./labels";
import { DATA_PATH, VOLUME_PATH } from "./place";
import { synthesize } from "./synthesize";
import type { KubeObject, MemberSpec } from "./types";
import { DATA_VOLUME } from "./volumes";

export const DATA_MOUNT = { name: DATA_VOLUME, mountPath: VOLUME_PATH };
/** The volume from which data is read. */
export const SOURCE_MOUNT = { name: "source", mountPath: "/source", readOnly: true };
/** The database in the data directory of a member. */
export const DATABASE = "member/snap/db";

/** A restore Job. `task` identifies its work, and is set on both the Job and its pod. */
export function restoreJob(
  spec: MemberSpec,
  id: string,
  task: string,
  parts: PodParts,
  name = restoreJobName(spec),
): KubeObject {
  const annotations = { [SNAPSHOT_FOR]: task };
  return synthesize(spec, id, {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, namespace: spec.namespace, labels: labels(spec, "backup"), annotations },
    spec: {
      ...backupJobSpec(spec, {
        ...memberPlacement(spec),
        ...parts,
        annotations: { ...parts.annotations, ...annotations },
      }),
      // etcd writes only to an empty directory, and a failed attempt may leave files behind.
      backoffLimit: 0,
      ttlSecondsAfterFinished: KEPT_SECONDS,
    },
  });
}

/**
 * A new volume is provisioned for the node of its first pod, and the member follows it. The members' anti-affinity is
 * omitted, because they still run during the trial, possibly on every node.
 */
function memberPlacement({ pod }: MemberSpec): Partial<PodParts> {
  const { nodeAffinity } = (pod?.affinity ?? {}) as core.v1.Affinity;
  return nodeAffinity ? { affinity: { nodeAffinity } } : {};
}

/** Writes data that has passed its trial to the volume of the first member. */
export interface WriteTask {
  id: string;
  /** Names of the PersistentVolumeClaims. */
  from: string;
  into: string;
  scheme: Scheme;
  /** The amount by which the revision is bumped. */
  bump: string;
}

/** The Job that writes the data of the first member. */
export function renderWriteJob(spec: MemberSpec, { from, into, ...task }: WriteTask): KubeObject {
  return restoreJob(spec, "write-job", task.id, {
    containers: [restoration(spec, undefined, writeFlags(spec, 0, task))],
    volumes: [claimVolume(SOURCE_MOUNT.name, from), claimVolume(DATA_VOLUME, into)],
  });
}

/** With these flags, `etcdutl snapshot restore` writes the data of the first member. */
export function writeFlags(
  spec: MemberSpec,
  ordinal: number,
  { id, scheme, bump }: Omit<WriteTask, "from" | "into">,
): string[] {
  return [...onlyMember(memberName(spec, ordinal), peerUrl(spec, ordinal, scheme)), ...newClusterFlags(spec, id, bump)];
}

/** More than a cluster can write after its revision was last read: clients must never see a revision twice. */
export const REVISION_BUMP = 1_000_000_000n;

/** The flags that set restored data apart from that of the replaced cluster. */
function newClusterFlags(spec: MemberSpec, id: string, bump: string): string[] {
  return [
    // etcd derives its IDs from URLs and token. Members of the replaced cluster must not be able to join this one.
    `--initial-cluster-token=${spec.namespace}/${spec.name}/${id}`,
    // Forces watches and caches, such as a kube-apiserver's, to resync.
    `--bump-revision=${bump}`,
    "--mark-compacted",
  ];
}

export function claimVolume(name: string, claimName: string): core.v1.Volume {
  return { name, persistentVolumeClaim: { claimName } };
}

/** The flags for a cluster of one member. */
export function onlyMember(name: string, url: string): string[] {
  return [`--name=${name}`, `--initial-cluster=${name}=${url}`, `--initial-advertise-peer-urls=${url}`];
}

/** Writes a new data directory from a snapshot in the source volume, or else from the data directory there. */
export function restoration(spec: MemberSpec, snapshot: string | undefined, flags: string[]): core.v1.Container {
  const { mountPath } = SOURCE_MOUNT;
  // Only a snapshot ends with its checksum.
  const source = snapshot ? [`${mountPath}/${snapshot}`] : [`${mountPath}/data/${DATABASE}`, "--skip-hash-check"];
  const args = ["snapshot", "restore", ...source, `--data-dir=${DATA_PATH}`, ...flags];
  return etcdContainer(spec, "restore", "etcdutl", { args, volumeMounts: [SOURCE_MOUNT, DATA_MOUNT] });
}

/** Runs a binary from etcd's image. */
export function etcdContainer(
  spec: MemberSpec,
  name: string,
  program: string,
  fields: Partial<core.v1.Container>,
): core.v1.Container {
  // Kubernetes keeps only the end of the log, where a stack trace would push out the panic message.
  const env = [{ name: "GOTRACEBACK", value: "none" }];
  return backupContainer(spec, name, spec.image, { command: [`/usr/local/bin/${program}`], env, ...fields });
}
