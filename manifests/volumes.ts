import type { core } from "@pulumi/kubernetes/types/input";
import {
  type Alias,
  backupClaimName,
  certificateOf,
  claimTemplateMetadata,
  type EtcdSpec,
  JWT_KEY,
  memberName,
  mergedMetadata,
  revocationsName,
  trustBundleName,
} from "../config";
import { withRecord } from "./common-metadata";
import { asksClients } from "./flags";
import {
  CLIENT_PATH,
  PEER_PATH,
  REVOCATIONS_PATH,
  SERVER_PATH,
  SNAPSHOTS_PATH,
  TRUST_PATH,
  VOLUME_PATH,
} from "./place";
import { rcloneOf } from "./rclone";
import { CRL_FILE, revocationsOn } from "./revocations";
import { memberBundleKey, TRUST_BUNDLE_KEY } from "./trust-bundle";
import type { MemberSpec, MemberTemplate } from "./types";

/** Name of the volume claim template. */
export const DATA_VOLUME = "data";

/** Readable only by root and the pod's `fsGroup`. */
const KEY_MODE = 0o440;
const TRUST_MODE = 0o444;

interface Mount {
  volume: core.v1.Volume & { name: string };
  mountPath: string;
}

/** The certificates of the planes that use TLS on this stage. Members do not mount the client's key. */
function tlsMounts(spec: MemberSpec, { stage, trustRevision }: MemberTemplate): Mount[] {
  const server = stage.client === "plain" ? [] : [secretMount(spec, "server", SERVER_PATH)];
  const peer = stage.peer === "plain" ? [] : [secretMount(spec, "peer", PEER_PATH)];
  const trusts = stage.peer !== "plain" || (stage.client !== "plain" && asksClients(spec));
  const revocations = revocationsOn(spec, stage) ? [revocationsMount(spec)] : [];
  return [...server, ...peer, ...(trusts ? [trustMount(spec, trustRevision)] : []), ...revocations];
}

/** With `items`, the pod does not start without the list. etcd would start, and refuse everybody. */
function revocationsMount(spec: MemberSpec): Mount {
  const configMap = {
    name: revocationsName(spec),
    defaultMode: TRUST_MODE,
    items: [{ key: CRL_FILE, path: CRL_FILE }],
  };
  return { volume: { name: "pulumi-etcd-revocations", configMap }, mountPath: REVOCATIONS_PATH };
}

function secretMount(spec: MemberSpec, alias: Alias, mountPath: string): Mount {
  const secretName = certificateOf(spec.tls, alias)?.secretName;
  if (!secretName) throw new Error(`a stage with TLS needs a ${alias} certificate in the spec: ${spec.name} has none`);
  return { volume: { name: `tls-${alias}`, secret: { secretName, defaultMode: KEY_MODE } }, mountPath };
}

function trustMount(spec: MemberSpec, revision: string | undefined): Mount {
  const key = revision === undefined ? TRUST_BUNDLE_KEY : memberBundleKey(revision);
  const items = [{ key, path: TRUST_BUNDLE_KEY }];
  const configMap = { name: trustBundleName(spec), defaultMode: TRUST_MODE, items };
  return { volume: { name: "tls-ca", configMap }, mountPath: TRUST_PATH };
}

function memberMounts(spec: MemberSpec, template: MemberTemplate): Mount[] {
  const { jwt } = spec.auth ?? {};
  if (!jwt) return tlsMounts(spec, template);
  const secret = { secretName: jwt.secretName, defaultMode: KEY_MODE, items: [{ key: jwt.key, path: JWT_KEY.file }] };
  return [{ volume: { name: "pulumi-etcd-jwt", secret }, mountPath: JWT_KEY.folder }, ...tlsMounts(spec, template)];
}

/** Undefined if members mount no key. The data volume comes from the claim template. */
export function volumes(spec: MemberSpec, template: MemberTemplate) {
  const mounts = memberMounts(spec, template);
  return mounts.length === 0 ? undefined : mounts.map(({ volume }) => volume);
}

export function volumeMounts(spec: MemberSpec, template: MemberTemplate) {
  return [{ name: DATA_VOLUME, mountPath: VOLUME_PATH }, ...readOnly(memberMounts(spec, template))];
}

function readOnly(mounts: Mount[]) {
  return mounts.map(({ volume, mountPath }) => ({ name: volume.name, mountPath, readOnly: true }));
}

/** Name of the volume with snapshots. */
export const SNAPSHOTS_VOLUME = "snapshots";

/** What a client of the members mounts: its certificate, and the CAs that it trusts. */
function clientMounts(spec: MemberSpec): Mount[] {
  if (!spec.tls) return [];
  return [secretMount(spec, "client", CLIENT_PATH), trustMount(spec, undefined)];
}

/** The volumes of a pod that takes snapshots. */
export function backupVolumes(spec: MemberSpec): core.v1.Volume[] {
  const forRclone = rcloneOf(spec.backup)?.volumes ?? [];
  return [snapshotsVolume(spec), ...clientMounts(spec).map(({ volume }) => volume), ...forRclone];
}

function snapshotsVolume(spec: MemberSpec): core.v1.Volume {
  // A snapshot is staged on the node's disk before it is uploaded.
  const place = rcloneOf(spec.backup)
    ? { emptyDir: {} }
    : { persistentVolumeClaim: { claimName: backupClaimName(spec) } };
  return { name: SNAPSHOTS_VOLUME, ...place };
}

/** The mounts of a snapshot pod's containers. Pass `spec` only for a container that connects to a member. */
export function backupMounts(spec?: MemberSpec): core.v1.VolumeMount[] {
  return [{ name: SNAPSHOTS_VOLUME, mountPath: SNAPSHOTS_PATH }, ...(spec ? readOnly(clientMounts(spec)) : [])];
}

/** The members' data volumes. Kubernetes keeps them if the workload is deleted. */
export function volumeClaimTemplates(
  spec: MemberSpec,
  labels: Record<string, string>,
): core.v1.PersistentVolumeClaim[] {
  return [
    {
      metadata: { name: DATA_VOLUME, ...mergedMetadata(withRecord(claimTemplateMetadata(spec)), { labels }) },
      spec: {
        accessModes: ["ReadWriteOnce"],
        resources: { requests: { storage: spec.storage.size } },
        storageClassName: spec.storage.className,
      },
    },
  ];
}

/** The PVC of a member, as the workload's controller names it. */
export function claimName(spec: EtcdSpec, ordinal: number): string {
  return `${DATA_VOLUME}-${memberName(spec, ordinal)}`;
}
