import type { core } from "@pulumi/kubernetes/types/input";
import { ApiObject } from "cdk8s";
import type { Construct } from "constructs";
import {
  backupClaimName,
  type EtcdSpec,
  memberName,
  peerUrl,
  restoreJobName,
  type Scheme,
  usesPeerServices,
  withPeerService,
} from "../config";
import { backupJobSpec, KEPT_SECONDS, type PodParts, shellContainer } from "./backup-pod";
import { fetchScript } from "./backup-scripts";
import { backupSelector, memberSelector } from "./labels";
import { DATA_PATH, SNAPSHOTS_PATH, VOLUME_PATH } from "./place";
import { rcloneOf } from "./rclone";
import { claimVolume, DATA_MOUNT, etcdContainer, memberPlacement, newClusterFlags, REVISION_BUMP } from "./restore";
import { finalStage, peerScheme } from "./stages";
import { backupMounts, claimName, DATA_VOLUME, SNAPSHOTS_VOLUME, volumeClaimTemplates } from "./volumes";

/**
 * The objects of a restore without Pulumi: a pod that reads the snapshot, and for each member its PVC and a pod
 * that writes the data to it. `kubectl exec` copies the snapshot between the pods, because there may be no node that
 * can mount both volumes.
 */

export interface RestoreByHand {
  snapshot: string;
  /** New for each restore, so that the restored members reject any member that still has the old data. */
  id: string;
  /** The scheme of the members' peer URLs. Default: that of the spec. */
  scheme?: Scheme;
}

const RECEIVED = "snapshot.db";
const RESTORED = `${VOLUME_PATH}/restored`;

/** The spec must have `backup`. */
export function addRestoreByHand(scope: Construct, spec: EtcdSpec, task: RestoreByHand): void {
  addPod(scope, spec, "source", sourcePod(spec, task.snapshot));
  const [template] = volumeClaimTemplates(spec, memberSelector(spec));
  for (let ordinal = 0; ordinal < spec.replicas; ordinal++) {
    const name = claimName(spec, ordinal);
    const metadata = { name, namespace: spec.namespace, labels: memberSelector(spec) };
    new ApiObject(scope, name, { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: template!.spec });
    addPod(scope, spec, String(ordinal), memberPod(spec, name, restoreFlags(spec, ordinal, task)));
  }
}

function addPod(scope: Construct, spec: EtcdSpec, suffix: string, parts: PodParts): void {
  const template = backupJobSpec(spec, parts).template as { metadata: object; spec: object };
  const name = `${restoreJobName(spec)}-${suffix}`;
  new ApiObject(scope, name, {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { ...template.metadata, name, namespace: spec.namespace },
    // A waiting shell ignores SIGTERM.
    spec: { ...template.spec, activeDeadlineSeconds: KEPT_SECONDS, terminationGracePeriodSeconds: 1 },
  });
}

function sourcePod(spec: EtcdSpec, snapshot: string): PodParts {
  const backup = spec.backup!;
  const rclone = rcloneOf(backup);
  const name = SNAPSHOTS_VOLUME;
  const fields = { volumeMounts: [{ name, mountPath: SNAPSHOTS_PATH, readOnly: !rclone }] };
  return {
    initContainers: [shellContainer(spec, backup, "fetch", fetchScript(backup, snapshot), fields)],
    containers: [shellContainer(spec, { image: backup.image }, "send", `sleep ${KEPT_SECONDS}`, fields)],
    volumes: rclone ? [{ name, emptyDir: {} }, ...rclone.volumes] : [claimVolume(name, backupClaimName(spec))],
  };
}

/** The old data is deleted only after etcdutl has verified the snapshot and written the new data next to it. */
function memberPod(spec: EtcdSpec, claim: string, flags: string[]): PodParts {
  const volumeMounts = [...backupMounts(), DATA_MOUNT];
  const shell = (name: string, ...lines: string[]): core.v1.Container =>
    shellContainer(spec, { image: spec.backup!.image }, name, lines.join("\n"), { volumeMounts });
  const args = ["snapshot", "restore", `${SNAPSHOTS_PATH}/${RECEIVED}`, `--data-dir=${RESTORED}`, ...flags];
  return {
    initContainers: [
      // The final sleep lets the `kubectl exec` that renamed the file finish before the container exits.
      shell("receive", `rm -rf ${RESTORED}`, `until [ -e ${RECEIVED} ]; do sleep 1; done`, "sleep 2"),
      etcdContainer(spec, "restore", "etcdutl", { args, volumeMounts }),
    ],
    containers: [shell("replace", `rm -rf ${DATA_PATH}`, `mv ${RESTORED} ${DATA_PATH}`, "sync")],
    volumes: [{ name: SNAPSHOTS_VOLUME, emptyDir: {} }, claimVolume(DATA_VOLUME, claim)],
    affinity: { ...(memberPlacement(spec).affinity as core.v1.Affinity), podAntiAffinity: apart(spec) },
    serviceAccountName: spec.pod?.serviceAccountName,
  };
}

/**
 * Two pods on one node can mount the same volume, so a restore pod and a member must never share a node. A new volume
 * is provisioned where its first pod runs, so the restore pods are spread out.
 */
function apart(spec: EtcdSpec): core.v1.PodAntiAffinity {
  const node = "kubernetes.io/hostname";
  return {
    requiredDuringSchedulingIgnoredDuringExecution: [
      { topologyKey: node, labelSelector: { matchLabels: memberSelector(spec) } },
    ],
    preferredDuringSchedulingIgnoredDuringExecution: [node, "topology.kubernetes.io/zone"].map((topologyKey) => ({
      weight: 100,
      podAffinityTerm: { topologyKey, labelSelector: { matchLabels: backupSelector(spec) } },
    })),
  };
}

function restoreFlags(spec: EtcdSpec, ordinal: number, task: RestoreByHand): string[] {
  const { id, scheme = peerScheme(finalStage(spec)) } = task;
  const urlsOf = (each: number): string[] => {
    const own = [peerUrl(spec, each, scheme)];
    return usesPeerServices(spec) ? withPeerService(spec, each, own) : own;
  };
  const members = Array.from({ length: spec.replicas }, (_, each) =>
    urlsOf(each).map((url) => `${memberName(spec, each)}=${url}`),
  );
  return [
    `--name=${memberName(spec, ordinal)}`,
    `--initial-cluster=${members.flat().join(",")}`,
    `--initial-advertise-peer-urls=${urlsOf(ordinal).join(",")}`,
    ...newClusterFlags(spec, id, String(REVISION_BUMP)),
  ];
}
