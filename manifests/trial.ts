import type { core } from "@pulumi/kubernetes/types/input";
import { CLIENT_PORT, METRICS_PORT, PEER_PORT, type SnapshotPlace } from "../config";
import { type PodParts, shellContainer } from "./backup-pod";
import { fetchScript } from "./backup-scripts";
import { DATA_PATH } from "./place";
import { rcloneOf } from "./rclone";
import {
  claimVolume,
  DATA_MOUNT,
  DATABASE,
  etcdContainer,
  onlyMember,
  restoration,
  restoreJob,
  SOURCE_MOUNT,
} from "./restore";
import type { KubeObject, MemberSpec } from "./types";
import { DATA_VOLUME } from "./volumes";

/** The name in the trial etcd's self-signed certificate. */
export const TRIAL_HOST = "localhost";

/** Files and ports of the trial etcd. */
export interface TrialPlace {
  dataDir: string;
  caFile: string;
  address: string;
  /** Added to each standard port. */
  portOffset: number;
}

/** Pod annotation that is mounted as a file. */
const CLIENT_CA = "pulumi-etcd/client-ca";
const CA_MOUNT = { name: "client-ca", mountPath: "/client-ca", readOnly: true };

const IN_POD: TrialPlace = {
  dataDir: DATA_PATH,
  caFile: `${CA_MOUNT.mountPath}/ca.crt`,
  address: "127.0.0.1",
  portOffset: 0,
};
const MEMBER = trialMember(IN_POD);

/** A snapshot, or a volume with a data directory. `node`: where that volume is in use. */
export type TrialSource = { snapshot: string; place: SnapshotPlace } | { claim: string; node?: string | undefined };

/** Restores data alongside the members, and runs an etcd on it that only the update can reach. */
export interface TrialTask {
  id: string;
  from: TrialSource;
  /** The PersistentVolumeClaim that keeps the result. If unset, the result is deleted with the pod. */
  into?: string | undefined;
  /** The CA of the update's client certificate, PEM. */
  clientCa: string;
}

export function renderTrialJob(spec: MemberSpec, { id, from, into, clientCa }: TrialTask): KubeObject {
  const { readers, volumes, ...placement } = "snapshot" in from ? fromSnapshot(spec, from) : fromVolume(spec, from);
  const check = { args: ["snapshot", "status", `${DATA_PATH}/${DATABASE}`], volumeMounts: [DATA_MOUNT] };
  const caFile = { path: "ca.crt", fieldRef: { fieldPath: `metadata.annotations['${CLIENT_CA}']` } };
  return restoreJob(spec, "trial-job", id, {
    ...placement,
    annotations: { [CLIENT_CA]: clientCa },
    initContainers: [...readers, etcdContainer(spec, "check", "etcdutl", check)],
    containers: [
      etcdContainer(spec, "etcd", "etcd", { args: trialFlags(IN_POD), volumeMounts: [DATA_MOUNT, CA_MOUNT] }),
    ],
    volumes: [
      ...volumes,
      into === undefined ? { name: DATA_VOLUME, emptyDir: {} } : claimVolume(DATA_VOLUME, into),
      { name: CA_MOUNT.name, downwardAPI: { items: [caFile] } },
    ],
  });
}

interface Reading extends Pick<PodParts, "affinity" | "serviceAccountName"> {
  readers: core.v1.Container[];
  volumes: core.v1.Volume[];
}

function fromSnapshot(spec: MemberSpec, { snapshot, place }: { snapshot: string; place: SnapshotPlace }): Reading {
  const { name, mountPath: workingDir } = SOURCE_MOUNT;
  const { claim: claimName } = place;
  const rclone = rcloneOf(place);
  const volumeMounts = [{ ...SOURCE_MOUNT, readOnly: !rclone }];
  const fetch = shellContainer(spec, place, "fetch", fetchScript(place, snapshot), { workingDir, volumeMounts });
  return {
    readers: [fetch, restoration(spec, snapshot, MEMBER)],
    volumes: rclone ? [{ name, emptyDir: {} }, ...rclone.volumes] : [claimVolume(name, claimName!)],
    serviceAccountName: rclone?.serviceAccountName,
  };
}

/** The scheduler does not know that most volumes can be attached to one node only. */
function fromVolume(spec: MemberSpec, { claim, node }: { claim: string; node?: string | undefined }): Reading {
  const reading = { readers: [restoration(spec, undefined, MEMBER)], volumes: [claimVolume(SOURCE_MOUNT.name, claim)] };
  if (node === undefined) return reading;
  const nodeSelectorTerms = [{ matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] }];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  return { ...reading, affinity: { nodeAffinity } };
}

/**
 * A client certificate authenticates the update as root, regardless of the passwords in the data. `--auto-tls` would
 * skip client certificate verification, so the client port reuses the key that etcd generates for its peer port.
 */
export function trialFlags(place: TrialPlace): string[] {
  const { dataDir, caFile, address, portOffset } = place;
  return [
    ...trialMember(place),
    `--data-dir=${dataDir}`,
    `--listen-peer-urls=${peerUrlOf(place)}`,
    `--listen-client-urls=https://${address}:${CLIENT_PORT + portOffset}`,
    `--advertise-client-urls=https://${TRIAL_HOST}:${CLIENT_PORT + portOffset}`,
    `--listen-metrics-urls=http://${address}:${METRICS_PORT + portOffset}`,
    "--peer-auto-tls",
    `--cert-file=${dataDir}/fixtures/peer/cert.pem`,
    `--key-file=${dataDir}/fixtures/peer/key.pem`,
    `--trusted-ca-file=${caFile}`,
    "--client-cert-auth",
    "--enable-grpc-gateway=false",
    // The update compares the size with the members' quota itself.
    "--quota-backend-bytes=-1",
  ];
}

export function trialMember(place: TrialPlace): string[] {
  return onlyMember("trial", peerUrlOf(place));
}

function peerUrlOf({ portOffset }: TrialPlace): string {
  return `https://${TRIAL_HOST}:${PEER_PORT + portOffset}`;
}
