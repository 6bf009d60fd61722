import { certificateName, type LeafSpec } from "../../config";
import type { KubeCluster } from "../cluster";
import type { SecretMaterial } from "../ports";
import { certificatesOf } from "../x509";
import { newestRequests } from "./status";

/** cert-manager's default if a Certificate has no duration. */
const DEFAULT_DURATION_SECONDS = 90 * 24 * 3600;

/** Issuers backdate certificates and round their lifetimes. */
const TOLERANCE_SECONDS = 600;

/**
 * Says that a leaf was requested with another duration than the spec has now; `undefined` if not. cert-manager does not
 * act on every change of the duration. An issuer may shorten or extend the requested duration, and would do so again.
 * So the leaf's request is compared with the spec, not the leaf itself. If the request no longer exists, the leaf
 * stays.
 */
export async function lifetimeFault(
  { ports, spec }: KubeCluster,
  asked: LeafSpec,
  { certificate }: SecretMaterial,
): Promise<string | undefined> {
  const [leaf] = certificatesOf(certificate);
  if (!leaf) return undefined;
  const lifetime = (Date.parse(leaf.validTo) - Date.parse(leaf.validFrom)) / 1000;
  const wanted = durationSeconds(asked.duration);
  if (Math.abs(lifetime - wanted) <= TOLERANCE_SECONDS) return undefined;
  const requests = await newestRequests(ports, spec.namespace, certificateName(spec, asked.alias));
  const issued = requests.find(({ status }) =>
    status?.conditions?.some(({ type, status: value }) => type === "Ready" && value === "True"),
  );
  if (!issued || requestedSeconds(issued.spec) === wanted) return undefined;
  return `it was issued for ${Math.round(lifetime / 3600)} h`;
}

function requestedSeconds(request: unknown): number {
  return durationSeconds((request as { duration?: string } | undefined)?.duration);
}

function durationSeconds(text: string | undefined): number {
  return goDurationSeconds(text) ?? DEFAULT_DURATION_SECONDS;
}

/** Converts a duration in Go's format, such as `2160h0m0s`, to seconds. */
export function goDurationSeconds(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const units: Record<string, number> = { h: 3600, m: 60, s: 1, ms: 0.001 };
  return [...text.matchAll(/([\d.]+)(ms|h|m|s)/g)].reduce((sum, [, n, unit]) => sum + Number(n) * units[unit!]!, 0);
}
