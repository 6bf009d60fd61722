import type { EtcdSpec } from "../../config";
import { backupNote, issuerWarnings, type LeafTerm } from "../checks";
import { type Cluster, isOnKubernetes } from "../cluster";
import { type Ports, tolerate } from "../ports";
import { findDifference } from "./differences";
import { findDeleted, findDrift } from "./drift";
import { dueOf, expiryNotices, type FoundTrustExpiry, horizonOf, lifetimesAfter, readLifetimes } from "./expiry";
import { type DriverFacts, type Notice, noticesOf, textsOf } from "./notice";
import type { DriverPorts } from "./ports";
import { refusedCertificates } from "./refused";
import type { ComingRenewals } from "./renewals";

export interface StatusRequest extends DriverFacts {
  /** Whether the update changes the cluster or its config. */
  hasWork: boolean;
  /** Absent if the update could not be planned. */
  renewals?: ComingRenewals | undefined;
  /** False for the check right before an update, which only decides whether one is due. */
  isPreview: boolean;
  /** Whether the update follows this preview without a check of its own. */
  isLastCheck?: boolean | undefined;
  /** Whether the account can neither query members nor read Secrets. */
  isReadOnly?: boolean;
}

export interface ClusterStatus {
  /** The notices that make an update due although it has no steps. Both are empty if it has work anyway. */
  drift: string[];
  outages: string[];
  /** When the trust expires, and a sentence on when the next update is due. Absent if the update has work. */
  horizon?: FoundTrustExpiry | undefined;
  due?: string | undefined;
}

/** Checks the running cluster for what no plan shows, and reports it. Every driver calls this after the plan. */
export async function reportStatus(
  cluster: Cluster<DriverPorts<Ports>>,
  request: StatusRequest,
): Promise<ClusterStatus> {
  const { ports, spec } = cluster;
  const { hasWork, isPreview, isReadOnly } = request;
  if (hasWork && !isPreview) return { drift: [], outages: [] };
  const [deleted, snapshots, { notices: certificates, terms }] = await Promise.all([
    isOnKubernetes(cluster) ? findDeleted(cluster, request) : [],
    isPreview ? backupNote(cluster) : undefined,
    isReadOnly ? { notices: [], terms: [] } : certificatesBefore(cluster, request),
  ]);
  const isIdle = !hasWork && !isReadOnly;
  const differences = isIdle && isOnKubernetes(cluster) ? await findDrift(cluster, request) : [];
  // Hashing delays clients, so a preview leaves it to the update. That compares at its end if it has anything to do.
  if (isIdle && differences.length === 0 && (!isPreview || request.isLastCheck))
    differences.push(...[(await findDifference(cluster))?.text ?? []].flat());
  // The plan already reports a missing workload.
  const isInPlan = differences.length > 0 && !(await cluster.workload());
  const notices = [
    ...noticesOf(hasWork ? "warning" : "drift", deleted),
    ...noticesOf("warning", [snapshots]),
    ...certificates,
    ...noticesOf("drift", differences).map((each) => ({ ...each, ...(isInPlan && { isInPlan }) })),
  ];
  for (const { level, text } of notices.filter((each) => !each.isInPlan && (isPreview || each.level === "drift"))) {
    if (level === "note") ports.report.plan([text]);
    else ports.report.warn(text);
  }
  const found = { drift: textsOf(notices, "drift"), outages: hasWork ? [] : textsOf(notices, "outage") };
  if (!isIdle) return found;
  const now = ports.clock.now();
  return { ...found, horizon: horizonOf(terms, now), due: dueOf(spec, terms, now) };
}

/** Before an update with work, only what that work leaves as it is deserves a warning. */
async function certificatesBefore(cluster: Cluster, request: StatusRequest): Promise<CertificateStatus> {
  const { hasWork, renewals, previous } = request;
  if (!hasWork) return checkCertificates(cluster, readLifetimes(cluster, request), cluster.spec, true);
  const found = await checkCertificates(cluster, lifetimesAfter(cluster, request, renewals), previous, false);
  return { ...found, notices: found.notices.filter(({ level }) => level !== "note") };
}

interface CertificateStatus {
  notices: Notice[];
  terms: LeafTerm[];
}

/**
 * The checks of the certificates, which run before an update and again at its end. `running`: the config that the
 * members run, if there are any. `isIdle`: whether the update has nothing else to do. Only then is a failing issuer an
 * outage, so that an update that repairs something can succeed.
 */
export async function checkCertificates(
  cluster: Cluster,
  lifetimes: Promise<LeafTerm[]>,
  running: EtcdSpec | undefined,
  isIdle: boolean,
): Promise<CertificateStatus> {
  const [terms, refused, down = []] = await Promise.all([
    lifetimes,
    running ? refusedCertificates(cluster, running) : [],
    isIdle && isOnKubernetes(cluster) ? issuerWarnings(cluster).catch(tolerate("forbidden")) : [],
  ]);
  const issuers = noticesOf("outage", down).map((each): Notice => ({ ...each, isInPlan: true }));
  const expiry = expiryNotices(cluster.spec, terms, cluster.ports.clock.now(), down.length > 0);
  // Certificates that are refused do not "stay trusted".
  const isRefused = textsOf(refused, "outage").length > 0;
  return {
    terms,
    notices: [...issuers, ...refused, ...expiry.filter(({ level }) => !isRefused || level === "outage")],
  };
}
