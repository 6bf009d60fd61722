import { certificateName, durationSeconds, type LeafSpec } from "../../config";
import type { KubeCluster } from "../cluster";
import type { SecretMaterial } from "../ports";
import { certificatesOf } from "../x509";
import { newestRequests } from "./status";

/** cert-manager's default if a Certificate has no duration. */
const DEFAULT_DURATION_SECONDS = 90 * 24 * 3600;

/** Issuers backdate certificates and round their lifetimes. */
const TOLERANCE_SECONDS = 600;

/**
 * Reports a certificate that was requested with a different duration than the spec has now. cert-manager does not act
 * on every change of the duration. An issuer may shorten or extend the requested duration, and would do so again, so
 * the spec is compared with the CertificateRequest and not with the certificate. If the request is gone, the
 * certificate is kept.
 */
export async function lifetimeFault(
  { ports, spec }: KubeCluster,
  asked: LeafSpec,
  { certificate }: SecretMaterial,
): Promise<string | undefined> {
  const [leaf] = certificatesOf(certificate);
  if (!leaf) return undefined;
  const lifetime = (leaf.validToDate.getTime() - leaf.validFromDate.getTime()) / 1000;
  const wanted = secondsOrDefault(asked.duration);
  if (Math.abs(lifetime - wanted) <= TOLERANCE_SECONDS) return undefined;
  const requests = await newestRequests(ports, spec.namespace, certificateName(spec, asked.alias));
  const issued = requests.find(({ status }) =>
    status?.conditions?.some(({ type, status: value }) => type === "Ready" && value === "True"),
  );
  const { duration } = (issued?.spec ?? {}) as { duration?: string };
  if (!issued || secondsOrDefault(duration) === wanted) return undefined;
  return `it was issued for ${Math.round(lifetime / 3600)} h`;
}

function secondsOrDefault(text: string | undefined): number {
  return durationSeconds(text ?? "") ?? DEFAULT_DURATION_SECONDS;
}
