import type { X509Certificate } from "node:crypto";
import { certificateName, durationSeconds, type LeafSpec, ownCertificates, terms } from "../../config";
import { CERT_MANAGER, type KubeObject } from "../../manifests";
import {
  type CertificateObject,
  explain,
  failureMark,
  hasFailed,
  issueDeadlineMs,
  NOT_STARTED,
  readCertificate,
  refusedRequests,
  requestFault,
  throwIfFailed,
} from "../certificates";
import { FatalError, type KubeCluster } from "../cluster";
import { type SecretMaterial, tolerate } from "../ports";
import { certificatesOf, chainFault, chainsTo, type Purpose, purposesOf } from "../x509";

/** Tolerated clock skew, in milliseconds. A certificate that becomes valid within this time is not reissued. */
const CLOCK_SKEW_MS = 5 * 60_000;

/**
 * Annotation with the token for which a Certificate was last rotated. A token rotates a Certificate only once, even if
 * the update was interrupted.
 */
const ROTATED_FOR = "pulumi-etcd/rotated-for";

/** The annotation needs its own field manager. Otherwise Pulumi's apply of the Certificate would remove it. */
const ROTATION_MANAGER = "pulumi-etcd-rotation";

/**
 * Why an issued certificate must be replaced although cert-manager sees no reason to: a changed field that cert-manager
 * ignores, a new CA behind the same issuer, a missed renewal, or a renewal that lacks a name or a key usage. `undefined` if the certificate is fine.
 * `lifetimeFault` checks the lifetime.
 */
export function staleness(
  material: SecretMaterial,
  asked: LeafSpec,
  finalCas: string,
  now: number,
  purposes = purposesOf(asked.alias),
) {
  const [leaf] = certificatesOf(material.certificate);
  if (!leaf) return "has no certificate";
  const encoding = material.key.includes("BEGIN PRIVATE KEY") ? "PKCS8" : "PKCS1";
  if (encoding !== asked.privateKey.encoding) return `its key is encoded as ${encoding}`;
  if (!chainsTo(material.certificate, finalCas)) return "its issuer signs with another CA now";
  if (leaf.validFromDate.getTime() - now > CLOCK_SKEW_MS) return `it is not valid before ${leaf.validFrom}`;
  const lack = requestFault(material, asked, purposes);
  return lack ? `it ${lack.why}` : (overdue(leaf, asked, now) ?? outlived(material, finalCas, now, purposes));
}

/** An issuer that extends lifetimes can issue a certificate that outlives its CA, and an intermediate can limit usages. */
function outlived(
  { certificate }: SecretMaterial,
  finalCas: string,
  now: number,
  purposes: Purpose[],
): string | undefined {
  const [leaf] = certificatesOf(certificate);
  if (!leaf || leaf.validFromDate.getTime() > now) return undefined;
  return chainFault(certificate, finalCas, { now, purposes })?.why;
}

/** Reports a certificate that has expired, or that is still not renewed halfway through its renewal window. */
function overdue(leaf: X509Certificate, asked: LeafSpec, now: number): string | undefined {
  const [from, to] = [leaf.validFromDate.getTime(), leaf.validToDate.getTime()];
  const renewBefore = (durationSeconds(asked.renewBefore ?? "") ?? Number.POSITIVE_INFINITY) * 1000;
  // As in cert-manager: if the lifetime is shorter than `renewBefore`, the window is a third of the lifetime.
  const window = renewBefore < to - from ? renewBefore : (to - from) / 3;
  if (to < now) return `it expired on ${leaf.validTo}`;
  return to - now < window / 2 ? `it expires on ${leaf.validTo} and was not renewed in time` : undefined;
}

/** The certificates that still have to be rotated for the token. */
export async function toRotate(cluster: KubeCluster, token: string | undefined): Promise<LeafSpec[]> {
  const { spec } = cluster;
  if (token === undefined || !spec.tls) return [];
  const certificates = ownCertificates(spec.tls);
  const objects = await Promise.all(certificates.map((certificate) => readCertificate(cluster, certificate)));
  return certificates.filter((_, i) => objects[i]?.metadata.annotations?.[ROTATED_FOR] !== token);
}

/**
 * Whether cert-manager failed to issue the certificate last time. It then waits for an hour or more, unless the
 * certificate is reissued manually.
 */
export async function failedBefore(cluster: KubeCluster, certificate: LeafSpec): Promise<boolean> {
  const object = await readCertificate(cluster, certificate);
  return object !== undefined && hasFailed(object);
}

/** `token` is the rotation token. `because` says what is wrong with the certificate. */
export interface ReissueCause {
  token?: string | undefined;
  because?: string | undefined;
}

/**
 * Makes cert-manager reissue a certificate, and waits until its revision has changed. Like cert-manager's command line
 * tool, this sets the `Issuing` condition with the reason `ManuallyTriggered`.
 */
export async function reissue(cluster: KubeCluster, certificate: LeafSpec, { token, because }: ReissueCause = {}) {
  const { ports, spec } = cluster;
  const name = certificateName(spec, certificate.alias);
  const options = { deadlineMs: issueDeadlineMs(spec), soon: true };
  const mark = async () => {
    const object = await readCertificate(cluster, certificate);
    if (!object) return "it does not exist";
    const refused = hasFailed(object) ? await refusedRequests(cluster, name) : [];
    await ports.kube.replaceStatus(marked(object, new Date(ports.clock.now()).toISOString()));
    return { done: { revision: object.status?.revision ?? 0, failure: failureMark(object), refused } };
  };
  const before = await cluster.wait(
    "ETCD_CERTIFICATE_NOT_ISSUED",
    `Certificate ${name} to be marked for reissue`,
    mark,
    options,
  );
  if (token !== undefined) await rememberToken(cluster, name, token);
  let echoes = 0;
  const look = async () => {
    const object = await readCertificate(cluster, certificate);
    const issuing = object?.status?.conditions?.find(({ type }) => type === "Issuing");
    if ((object?.status?.revision ?? 0) > before.revision && !issuing) return { done: undefined };
    if (object && hasFailed(object) && (await isEcho(cluster, name, before.refused))) {
      if (echoes >= MAX_ECHOES) throw keptRequest(cluster, name, before.refused[0]!);
      if (echoes > 0) await deleteRequests(cluster, before.refused);
      await ports.kube.replaceStatus(marked(object, new Date(ports.clock.now()).toISOString()));
      echoes += 1;
      return "cert-manager still reports that the previous CertificateRequest was refused";
    }
    if (object) throwIfFailed(cluster, object, before.failure);
    if (!issuing) return NOT_STARTED;
    return explain(ports, spec.namespace, name, `${issuing.reason}: ${issuing.message}`, before.revision);
  };
  await cluster.wait(
    "ETCD_CERTIFICATE_NOT_ISSUED",
    `Certificate ${name} to be reissued${because ? ` (${because})` : ""}`,
    look,
    options,
  );
}

/** cert-manager usually replaces the request at the first attempt. */
const MAX_ECHOES = 8;

/**
 * Whether a failure merely repeats the failure of an `earlier` request. cert-manager's issuing controller fails on a
 * denied request however old it is, while another controller replaces that request because the private key is new.
 */
async function isEcho(cluster: KubeCluster, name: string, earlier: KubeObject[]): Promise<boolean> {
  if (earlier.length === 0) return false;
  const known = earlier.map(({ metadata }) => metadata.uid);
  return (await refusedRequests(cluster, name)).every(({ metadata }) => known.includes(metadata.uid));
}

/** With `rotationPolicy: Never`, cert-manager never replaces a denied request. The permission to delete it is optional. */
async function deleteRequests({ ports, spec }: KubeCluster, requests: KubeObject[]): Promise<void> {
  for (const { metadata } of requests)
    await ports.kube
      .delete(CERT_MANAGER, "CertificateRequest", spec.namespace, metadata.name)
      .catch(tolerate("forbidden"));
}

function keptRequest({ spec: { namespace } }: KubeCluster, name: string, { metadata }: KubeObject): FatalError {
  return new FatalError(
    "ETCD_CERTIFICATE_NOT_ISSUED",
    `Certificate ${namespace}/${name} is not reissued, because cert-manager keeps a request that was refused earlier. Delete it (kubectl -n ${namespace} delete certificaterequest ${metadata.name}), and run the update again`,
  );
}

/** Sets the `Issuing` condition, and keeps cert-manager's other conditions. */
function marked(object: CertificateObject, now: string): KubeObject {
  const others = (object.status?.conditions ?? []).filter(({ type }) => type !== "Issuing");
  const issuing = {
    type: "Issuing",
    status: "True",
    reason: "ManuallyTriggered",
    message: "Certificate re-issuance manually triggered by pulumi-etcd",
    lastTransitionTime: now.replace(/\.\d+Z$/, "Z"),
    observedGeneration: object.metadata.generation,
  };
  return { ...object, status: { ...object.status, conditions: [...others, issuing] } };
}

async function rememberToken({ ports, spec }: KubeCluster, name: string, token: string): Promise<void> {
  const annotations = { [ROTATED_FOR]: token };
  const { namespace } = spec;
  try {
    await ports.kube.apply(
      { apiVersion: CERT_MANAGER, kind: "Certificate", metadata: { name, namespace, annotations } },
      { fieldManager: ROTATION_MANAGER },
    );
  } catch (error) {
    // If the object was deleted, this patch tries to create a Certificate without a spec.
    const isGone = (await ports.kube.get(CERT_MANAGER, "Certificate", namespace, name)) === undefined;
    const text = `Certificate ${namespace}/${name} was deleted during the update. Run ${terms().reapply}, which creates it again`;
    throw isGone ? new FatalError("ETCD_CHANGED_EXTERNALLY", text) : error;
  }
}

/** Records the rotation token on new certificates, which need no rotation. */
export async function rememberRotation(cluster: KubeCluster): Promise<void> {
  const { spec } = cluster;
  const token = spec.tls?.rotate;
  if (token === undefined) return;
  for (const certificate of await toRotate(cluster, token)) {
    await rememberToken(cluster, certificateName(spec, certificate.alias), token);
  }
}
