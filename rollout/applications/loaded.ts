import { createHash, type X509Certificate } from "node:crypto";
import { certificateOf, type EtcdSpec, type LeafSpec } from "../../config";
import type { KubeCluster } from "../cluster";
import type { ManagedFields } from "../ports";
import { anchorsOf, certificatesOf, endOf, firstEnding } from "../x509";
import { caFileOf } from "./ca-file";
import { type Application, type ApplicationPod, createdAt } from "./workloads";

/** Begins an annotation of a pod template. One application may use several clusters, so their names follow. */
const LOADED = "pulumi-etcd/loaded-";

/** The time of an addition is taken before its write has reached the API server and the kubelets. */
const WRITE_MS = 2000;

/** The files that were in place when an update restarted a workload. Its pods have read these or newer ones. */
export interface Stamp {
  /** Hashes of the client certificates, and of the CAs of the server certificate. */
  certificates: string;
  cas: string;
  /** When the first of them expires, RFC 3339. */
  expires: string;
  /** For an application without the trust bundle: when an update had added CAs to the Secrets of its certificates. */
  addedAt?: number | undefined;
}

/** What a pod reads if it starts now. */
export interface Files {
  stamp: Stamp;
  leaves: LeafFile[];
  /** The CAs by which it will trust the members once the update has ended. */
  cas: X509Certificate[];
}

export interface LeafFile {
  spec: LeafSpec;
  leaf: X509Certificate;
  /** When the first certificate of its chain expires. */
  ends: number;
  /** When the Secret was created, and when it got this content. */
  createdAt: number;
  writtenAt: number;
  /** When an update has added CAs to its `ca.crt`. */
  addedAt: number | undefined;
}

export function stampName({ name }: Pick<EtcdSpec, "name">): string {
  return `${LOADED}${name}`;
}

export function stampText({ certificates, cas, expires, addedAt }: Stamp): string {
  return [certificates, cas, expires, ...(addedAt === undefined ? [] : [addedAt])].join(" ");
}

/** Whether a workload was restarted for these files. CAs that have left its Secret since are no reason for another restart. */
export function isStampOf(stamp: Stamp | undefined, files: Files): boolean {
  const addedAt = files.stamp.addedAt ?? stamp?.addedAt;
  return stamp !== undefined && stampText(stamp) === stampText({ ...files.stamp, addedAt });
}

export function stampOf(spec: Pick<EtcdSpec, "name">, annotations: Record<string, string> = {}): Stamp | undefined {
  const [certificates, cas, expires, added] = annotations[stampName(spec)]?.split(" ") ?? [];
  if (!certificates || !cas || !expires) return undefined;
  return { certificates, cas, expires, ...(added && { addedAt: Number(added) }) };
}

/** `trusted`: the CAs that stay, PEM. */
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
  const writtenAt = Math.max(...[leaf.validFrom, ...writes].map((time) => Date.parse(time)));
  const ends = endOf(firstEnding(material!.certificate, trusted, cluster.ports.clock.now()));
  return [{ spec, leaf, ends, createdAt: createdAt(secret), writtenAt, addedAt: caFileOf(secret).addedAt }];
}

function hashOf(certificates: X509Certificate[]): string {
  const fingerprints = certificates.map(({ fingerprint256 }) => fingerprint256).sort();
  return createHash("sha256").update(fingerprints.join()).digest("hex").slice(0, 12);
}

/**
 * The pods that may have read older files. `changesCa`: whether the CA by which they trust the members is being replaced. Nothing
 * tells when the trust bundle got the new one, so only a stamp counts then.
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
    // It may have started between a renewal and the update that brought the old CA back.
    if (changesCa && addedAt !== undefined && stamp?.addedAt !== addedAt && pod.createdAt <= addedAt + WRITE_MS)
      return true;
    const startedAt = Math.min(...pod.starts);
    const lacksCa = changesCa || files.cas.every(({ validFrom }) => startedAt < Date.parse(validFrom));
    if (stamp?.cas !== files.stamp.cas && lacksCa) return true;
    return stamp?.certificates !== files.stamp.certificates && files.leaves.some((file) => isOlder(pod, file));
  });
}

/** The start of a container proves less than that of the pod: the kubelet updates the files of a running pod with a delay. */
export function isOlder(pod: ApplicationPod, { spec, createdAt: existsSince, writtenAt }: LeafFile): boolean {
  // A pod of an earlier template, which its controller replaces anyway.
  if (!pod.secrets.includes(spec.secretName)) return false;
  const isFirstContent = writtenAt <= existsSince;
  return isFirstContent ? Math.min(...pod.starts) < existsSince : pod.createdAt <= writtenAt;
}
