import { type BackupSpec, METRICS_PORT, readerJobName } from "../config";
import { verification } from "./backup-containers";
import { DEADLINE_SECONDS, shellContainer } from "./backup-pod";
import { APPEND_CHECKSUM, cleanScript, keepScript } from "./backup-scripts";
import { DATA_PATH } from "./place";
import { claimVolume, DATA_MOUNT, DATABASE, etcdContainer, restoreJob, SOURCE_MOUNT } from "./restore";
import type { TrialPlace } from "./trial";
import type { KubeObject, MemberSpec } from "./types";
import { backupMounts, backupVolumes, DATA_VOLUME } from "./volumes";

/** The volume of a member that has stopped. */
export interface StoppedVolume {
  /** The member's name. */
  name: string;
  claim: string;
}

/**
 * The flags of a reader: an etcd that starts on a stopped member's own data, as after a restart, and so applies the
 * committed entries that only the log has. It serves nothing but metrics.
 */
export function readerFlags(name: string, { dataDir, address, portOffset }: Omit<TrialPlace, "caFile">): string[] {
  return [
    `--name=${name}`,
    `--data-dir=${dataDir}`,
    // etcd needs these listeners. They are sockets in its working directory, which nobody else can reach.
    "--listen-client-urls=unix://client:0",
    "--advertise-client-urls=unix://client:0",
    "--listen-peer-urls=unix://peer:0",
    `--listen-metrics-urls=http://${address}:${METRICS_PORT + portOffset}`,
    // Otherwise it would create a cluster on an empty volume.
    "--initial-cluster-state=existing",
    // etcd reports its commit index only after its Raft state has changed, which an election does at once.
    "--pre-vote=false",
    "--heartbeat-interval=50",
    "--election-timeout=250",
    // Without a quorum, etcd does not handle SIGTERM, so an entry must be in the database as soon as it is applied.
    "--backend-batch-limit=1",
    "--quota-backend-bytes=-1",
    // Cleaning up is left to the member, whose settings may keep more files.
    "--max-wals=0",
    "--max-snapshots=0",
  ];
}

/** The Job that reads the volume of a stopped member. */
export function renderReaderJob(spec: MemberSpec, { name, claim }: StoppedVolume): KubeObject {
  const args = readerFlags(name, { dataDir: DATA_PATH, address: "127.0.0.1", portOffset: 0 });
  const sockets = { name: "sockets", mountPath: "/sockets" };
  const fields = { args, workingDir: sockets.mountPath, volumeMounts: [DATA_MOUNT, sockets] };
  const pod = {
    containers: [etcdContainer(spec, "etcd", "etcd", fields)],
    volumes: [claimVolume(DATA_VOLUME, claim), { name: sockets.name, emptyDir: {} }],
  };
  return restoreJob(spec, "reader-job", claim, pod, readerJobName(name));
}

/** Stores the database on a stopped member's volume as the snapshot `keptAs`. */
export interface SaveTask {
  claim: string;
  backup: BackupSpec;
  keptAs: string;
}

export function renderSaveJob(spec: MemberSpec, { claim, backup, keptAs }: SaveTask): KubeObject {
  const copy = [
    ...(backup.volume ? [cleanScript(spec, DEADLINE_SECONDS)] : []),
    'file="$POD_NAME.unverified"',
    `cp ${SOURCE_MOUNT.mountPath}/data/${DATABASE} "$file"`,
    ...APPEND_CHECKSUM,
  ];
  return restoreJob(spec, "save-job", keptAs, {
    initContainers: [
      shellContainer(spec, backup, "copy", copy.join("\n"), { volumeMounts: [SOURCE_MOUNT, ...backupMounts()] }),
      verification(spec),
    ],
    containers: [shellContainer(spec, backup, backup.volume ? "keep" : "upload", keepScript(spec, backup, keptAs))],
    volumes: [claimVolume(SOURCE_MOUNT.name, claim), ...backupVolumes({ ...spec, backup, tls: undefined })],
  });
}
