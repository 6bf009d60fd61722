import { certificateName, type EtcdSpec, keyName, type LeafSpec, leafPath, namespaceDomain } from "../../config";
import { CERT_MANAGER, type KubeObject } from "../../manifests";
import { FatalError, type KubeCluster } from "../cluster";
import { type KubePorts, type LiveIssuer, tolerate } from "../ports";

/** The annotation in which cert-manager names the Certificate on its Secrets and CertificateRequests. */
export const ISSUED_FOR = "cert-manager.io/certificate-name";

export const NOT_STARTED = "cert-manager has not started to issue it (is it running?)";

export interface CertificateCondition {
  type: string;
  status: string;
  reason?: string;
  message?: string;
  observedGeneration?: number;
}

/** A Certificate or CertificateRequest of cert-manager, with the status fields that show its progress. */
export interface CertificateObject extends KubeObject {
  status?: {
    revision?: number;
    conditions?: CertificateCondition[];
    failureTime?: string;
    lastFailureTime?: string;
    failedIssuanceAttempts?: number;
  };
}

/** The live Certificate of one of the cluster's certificates. */
export function readCertificate(
  cluster: KubeCluster,
  { alias }: Pick<LeafSpec, "alias">,
): Promise<CertificateObject | undefined> {
  return cluster.get(CERT_MANAGER, "Certificate", certificateName(cluster.spec, alias));
}

function condition({ status }: CertificateObject, type: string): CertificateCondition | undefined {
  return status?.conditions?.find((candidate) => candidate.type === type);
}

/** Whether its Secret has a valid certificate for its newest generation. */
export function isReady(object: CertificateObject): boolean {
  const ready = condition(object, "Ready");
  return ready?.status === "True" && (ready.observedGeneration ?? 0) >= (object.metadata.generation ?? 0);
}

/**
 * Whether cert-manager failed to issue the certificate last time. It then waits for at least an hour before it tries
 * again.
 */
export function hasFailed(object: CertificateObject): boolean {
  return condition(object, "Issuing")?.status === "False";
}

/**
 * Identifies a failure. cert-manager keeps the status of the last failure while it tries again, so the status alone
 * does not show whether a new attempt has failed.
 */
export function failureMark({ status }: CertificateObject): string {
  return `${status?.lastFailureTime ?? ""} ${status?.failedIssuanceAttempts ?? ""}`;
}

/** The `failureMark` of a Certificate that has never failed. */
export const NO_FAILURE = failureMark({} as CertificateObject);

/**
 * Throws `FatalError` if the awaited attempt to issue the certificate was denied or has failed, because cert-manager
 * retries only after an hour or more. `before` is the `failureMark` from when the wait began. `probeOf` is the
 * certificate that a test certificate stands in for.
 */
export function throwIfFailed(
  { spec }: KubeCluster,
  object: CertificateObject,
  before: string,
  probeOf?: LeafSpec,
): void {
  if (!hasFailed(object) || failureMark(object) === before) return;
  const { namespace = "", name } = object.metadata;
  // The condition already quotes the issuer. A probe is never retried, so omit the retry time.
  const why = probeOf ? refusalOf(condition(object, "Issuing")!) : notIssued(object)!;
  const ref = probeOf?.issuerRef;
  const trial = ref
    ? `${ref.kind} ${ref.name} did not sign a test certificate for ${keyName(leafPath(probeOf.alias))}: `
    : "";
  throw new FatalError(
    "ETCD_CERTIFICATE_NOT_ISSUED",
    `${trial}Certificate ${namespace}/${name} ${why}. If the issuer restricts names, ${namesAdvice(spec)}`,
  );
}

/** What to do about an issuer that refuses a name. */
export function namesAdvice(spec: EtcdSpec): string {
  const below = `full names below ${namespaceDomain(spec)}`;
  return spec.tls?.qualifiedNamesOnly
    ? `have it allow ${below}, which ${keyName("tls.qualifiedNamesOnly")} asks for, and the names that your config adds`
    : `set ${keyName("tls.qualifiedNamesOnly")} to true, which asks only for ${below}`;
}

/** The failure message on one line, without the preamble from cert-manager's issuing controller. */
function refusalOf({ message, reason = "" }: CertificateCondition): string {
  const words = (message ?? reason).replace("The certificate request has failed to complete and will be retried: ", "");
  return `could not be issued: ${words.replace(/\s+/g, " ").trim()}`;
}

/** The requests of a Certificate that were denied or have failed. */
export async function refusedRequests({ ports, spec }: KubeCluster, name: string): Promise<CertificateObject[]> {
  return (await newestRequests(ports, spec.namespace, name)).filter(
    (request) =>
      request.status?.failureTime !== undefined ||
      ["Denied", "InvalidRequest"].some((type) => condition(request, type)?.status === "True"),
  );
}

/** Why a Certificate is not issued for its newest generation; `undefined` if it is. */
export function notIssued(object: CertificateObject): string | undefined {
  const { status } = object;
  const { generation = 0 } = object.metadata;
  const issuing = condition(object, "Issuing");
  if (issuing?.status === "True") return `being issued (${issuing.message ?? issuing.reason})`;
  if (issuing?.status === "False") {
    return `${refusalOf(issuing)}${nextRetry(status?.lastFailureTime, status?.failedIssuanceAttempts)}`;
  }
  const ready = condition(object, "Ready");
  if (!ready) return "cert-manager has not processed it yet (is it running?)";
  if ((ready.observedGeneration ?? 0) < generation) return "cert-manager has not seen its newest version yet";
  return ready.status === "True" ? undefined : (ready.message ?? ready.reason ?? "not Ready");
}

/**
 * Adds the explanation from the newest CertificateRequest to `reason`, such as a denied or failed request or a missing
 * issuer. `after` is the revision being replaced; requests up to that revision are finished and explain nothing.
 */
export async function explain(
  ports: KubePorts,
  namespace: string,
  name: string,
  reason: string,
  after?: number,
): Promise<string> {
  const requests = await newestRequests(ports, namespace, name);
  const newest = requests.find((request) => after === undefined || revisionOf(request) > after);
  if (!newest && after !== undefined) return `${reason}; ${NOT_STARTED}`;
  const conditions = (newest?.status?.conditions ?? []).filter(
    (condition) => condition.message && !(condition.type === "Approved" && condition.status === "True"),
  );
  const words = conditions.map((condition) => `${condition.reason ?? condition.type}: ${condition.message}`);
  return [reason, ...words, ...(await issuerTrouble(ports, namespace, newest))].join("; ");
}

/** The CertificateRequests of a Certificate that still exist, newest first. */
export async function newestRequests(ports: KubePorts, namespace: string, name: string): Promise<CertificateObject[]> {
  const requests: CertificateObject[] = await ports.kube.list(CERT_MANAGER, "CertificateRequest", namespace);
  return requests
    .filter(({ metadata }) => metadata.annotations?.[ISSUED_FOR] === name)
    .sort((a, b) => revisionOf(b) - revisionOf(a));
}

function revisionOf({ metadata }: KubeObject): number {
  return Number(metadata.annotations?.["cert-manager.io/certificate-revision"] ?? 0);
}

/** If a request waits for its issuer, cert-manager names neither the issuer nor the reason. This adds both. */
async function issuerTrouble(ports: KubePorts, namespace: string, request: KubeObject | undefined): Promise<string[]> {
  const { kind, name, group } = (request?.spec as { issuerRef?: RequestedIssuer } | undefined)?.issuerRef ?? {};
  if (!name || !kind) return [];
  const issuer = await ports.kube
    .issuer(kind, namespace, name, group ?? "cert-manager.io")
    .catch(tolerate("forbidden", "not-found"));
  if (!issuer || issuer.ready) return [];
  return [notReady(`${kind} ${name}`, issuer)];
}

/** Says that an issuer is not Ready, with the issuer's own message. */
export function notReady(label: string, { message }: Pick<LiveIssuer, "message">): string {
  return `${label} is not Ready${message ? `: ${message}` : ""}`;
}

interface RequestedIssuer {
  kind?: string;
  name?: string;
  group?: string;
}

/** After each failure, cert-manager doubles its backoff, from 1 hour up to 32. */
function nextRetry(failedAt: string | undefined, attempts = 1): string {
  if (!failedAt) return "";
  const pause = Math.min(2 ** Math.max(attempts - 1, 0), 32) * 3_600_000;
  const next = new Date(Date.parse(failedAt) + pause).toISOString();
  return `; cert-manager tries again at ${next}, an update tries immediately`;
}
