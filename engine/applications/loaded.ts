import { createHash, type X509Certificate } from "node:crypto";
import { certificateOf, type EtcdSpec, type LeafSpec } from "../../config";
import type { KubeCluster } from "../cluster";
import type { ManagedFields } from "../ports";
import { anchorsOf, certificatesOf, endOf, firstEnding } from "../x509";
import { caFileOf } from "./ca-file";
import { type Application, type ApplicationPod, createdAt } from "./workloads";

/** Prefix of a pod template annotation. The cluster name follows, because one application may use several clusters. */
const LOADED = "pulumi-etcd/loaded-";

/** On the Secret of a client: the serial number of the certificate with which a user has restarted the application. */
export const RESTARTED_FOR = "pulumi-etcd/restarted-for";

/** The time of adding a CA is recorded before the write reaches the API server and the kubelets. This covers the gap. */
const WRITE_MS = 2000;

/** The files that were in place when an update restarted a workload. Its pods have read these or newer ones. */
export interface Stamp {
  /** Hashes of the client certificates, and of the CAs of the server certificate. */
  certificates: string;
  cas: string;
  /** When the first of these certificates expires, in RFC 3339 format. */
  expires: string;
  /** For an application that does not use the trust bundle: when an update added CAs to its certificates' Secrets. */
  addedAt?: number | undefined;
}

/** The files that a pod would read if it started now. */
export interface Files {
  stamp: Stamp;
  leaves: LeafFile[];
  /** The CAs that it will verify the members with after the update. */
  cas: X509Certificate[];
}

export interface LeafFile {
  spec: LeafSpec;
  leaf: X509Certificate;
  /** The earliest expiry in its chain. */
  ends: number;
  /** When the Secret was created, and when it got this content. */
  createdAt: number;
  writtenAt: number;
  /** When an update added CAs to its `ca.crt`. */
  addedAt: number | undefined;
  /** See `RESTARTED_FOR`. */
  restartedFor?: string | undefined;
}

export function stampName({ name }: Pick<EtcdSpec, "name">): string {
  return `${LOADED}${name}`;
}

export function stampText({ certificates, cas, expires, addedAt }: Stamp): string {
  return [certificates, cas, expires, ...(addedAt === undefined ? [] : [addedAt])].join(" ");
}

/** Whether a workload was restarted for these files. Removing CAs from its Secret is no reason for another restart. */
export function isStampOf(stamp: Stamp | undefined, files: Files): boolean {
  const addedAt = files.stamp.addedAt ?? stamp?.addedAt;
  return stamp !== undefined && stampText(stamp) === stampText({ ...files.stamp, addedAt });
}

export function stampOf(spec: Pick<EtcdSpec, "name">, annotations: Record<string, string> = {}): Stamp | undefined {
  const [certificates, cas, expires, added] = annotations[stampName(spec)]?.split(" ") ?? [];
  if (!certificates || !cas || !expires) return undefined;
  return { certificates, cas, expires, ...(added && { addedAt: Number(added) }) };
}

/** `trusted` is the final set of CAs (PEM). */
export async function readFiles(
  cluster: KubeCluster,
  application: Pick<Application, "leaves"> & { readsBundle?: boolean },
  trusted: string,
): Promise<Files> {
  const [server, ...found] = await Promise.all([
    cluster.secret(certificateOf(cluster.spec.tls, "server")!.secretName),
    ...application.leaves.map((spec) => readLeafFile(cluster, spec, trusted)),
  ]);
  const leaves = found.flat();
  const certificates = leaves.map(({ leaf }) => leaf);
  const cas = anchorsOf(server?.certificate ?? "", trusted);
  const expires = new Date(Math.min(Math.max(0, ...cas.map(endOf)), ...leaves.map(({ ends }) => ends))).toISOString();
  const additions = application.readsBundle ? [] : leaves.flatMap(({ addedAt }) => addedAt ?? []);
  const addedAt = additions.length > 0 ? Math.max(...additions) : undefined;
  return { leaves, cas, stamp: { certificates: hashOf(certificates), cas: hashOf(cas), expires, addedAt } };
}

async function readLeafFile(cluster: KubeCluster, spec: LeafSpec, trusted: string): Promise<LeafFile[]> {
  const { secretName } = spec;
  const [secret, material] = await Promise.all([cluster.get("v1", "Secret", secretName), cluster.secret(secretName)]);
  const [leaf] = certificatesOf(material?.certificate ?? "");
  if (!secret || !leaf) return [];
  // The certificate's own date would be too early: issuers backdate, and `tls.ca` signs before the first rolling restart.
  const { managedFields = [] } = secret.metadata as { managedFields?: (ManagedFields & { time?: string })[] };
  const writes = managedFields.flatMap(({ fieldsV1, time }) => (fieldsV1["f:data"]?.["f:tls.crt"] && time) || []);
  const writtenAt = Math.max(leaf.validFromDate.getTime(), ...writes.map((time) => Date.parse(time)));
  const ends = endOf(firstEnding(material!.certificate, trusted, cluster.ports.clock.now()));
  const noted = { addedAt: caFileOf(secret).addedAt, restartedFor: secret.metadata.annotations?.[RESTARTED_FOR] };
  return [{ spec, leaf, ends, createdAt: createdAt(secret), writtenAt, ...noted }];
}

function hashOf(certificates: X509Certificate[]): string {
  const fingerprints = certificates.map(({ fingerprint256 }) => fingerprint256).sort();
  return createHash("sha256").update(fingerprints.join()).digest("hex").slice(0, 12);
}

/**
 * The pods that may have loaded older files. `changesCa` says whether the CA that they verify the members with is being
 * replaced. Nothing records when the trust bundle got the new CA, so in that case only a stamp counts.
 */
export function outdatedPods(
  spec: EtcdSpec,
  pods: ApplicationPod[],
  files: Files,
  changesCa: boolean,
): ApplicationPod[] {
  return pods.filter((pod) => {
    // Its workload has not finished moving to the Secret of another source.
    if (changesCa && files.leaves.some((file) => !pod.secrets.includes(file.spec.secretName))) return true;
    const stamp = stampOf(spec, pod.annotations);
    const { addedAt } = files.stamp;
    // The pod may have started between a renewal and the update that brought the old CA back.
    if (changesCa && addedAt !== undefined && stamp?.addedAt !== addedAt && pod.createdAt <= addedAt + WRITE_MS)
      return true;
    const startedAt = Math.min(...pod.starts);
    const lacksCa = changesCa || files.cas.every(({ validFromDate }) => startedAt < validFromDate.getTime());
    if (stamp?.cas !== files.stamp.cas && lacksCa) return true;
    return stamp?.certificates !== files.stamp.certificates && files.leaves.some((file) => isOlder(pod, file));
  });
}

/** A container's start time proves less than the pod's, because the kubelet updates a running pod's files with a delay. */
export function isOlder(pod: ApplicationPod, { spec, createdAt: existsSince, writtenAt }: LeafFile): boolean {
  // A pod from an older template, which its controller replaces anyway.
  if (!pod.secrets.includes(spec.secretName)) return false;
  const isFirstContent = writtenAt <= existsSince;
  return isFirstContent ? Math.min(...pod.starts) < existsSince : pod.createdAt <= writtenAt;
}
