import type { EtcdSpec } from "../../config";
import { backupNote, issuerWarnings, type LeafTerm } from "../checks";
import { type Cluster, early, isOnKubernetes } from "../cluster";
import { type Ports, tolerate } from "../ports";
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
  const lifetimes = early(isReadOnly ? Promise.resolve([]) : readLifetimes(cluster, request));
  const [deleted, snapshots, certificates] = await Promise.all([
    isOnKubernetes(cluster) ? findDeleted(cluster, request) : [],
    isPreview ? backupNote(cluster) : undefined,
    isReadOnly ? [] : lifetimes.then((terms) => noticesBefore(cluster, terms, request)),
  ]);
  const isIdle = !hasWork && !isReadOnly;
  const differences = isIdle && isOnKubernetes(cluster) ? await findDrift(cluster, request) : [];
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
  const [terms, now] = [await lifetimes, ports.clock.now()];
  return { ...found, horizon: horizonOf(terms, now), due: dueOf(spec, terms, now) };
}

/** Before an update with work, only what that work leaves as it is deserves a warning. */
async function noticesBefore(cluster: Cluster, terms: LeafTerm[], request: StatusRequest): Promise<Notice[]> {
  if (!request.hasWork) return certificateNotices(cluster, terms, true);
  const kept = await lifetimesAfter(cluster, terms, request.renewals);
  const notices = await certificateNotices(cluster, kept, false, request.previous ?? null);
  return notices.filter(({ level }) => level !== "note");
}

/**
 * The checks of the certificates, which run before an update and again at its end. `isIdle`: whether it has nothing
 * else to do. Only then is a failing issuer an outage, so that an update that repairs something can succeed.
 * `running`: the config that the members run; null if there are none yet.
 */
export async function certificateNotices(
  cluster: Cluster,
  terms: LeafTerm[],
  isIdle: boolean,
  running: EtcdSpec | null = cluster.spec,
): Promise<Notice[]> {
  const refused = early(running ? refusedCertificates(cluster, running) : Promise.resolve([]));
  const asked = isIdle && isOnKubernetes(cluster) && (await issuerWarnings(cluster).catch(tolerate("forbidden")));
  const issuers = noticesOf("outage", asked || []).map((each): Notice => ({ ...each, isInPlan: true }));
  const expiry = expiryNotices(cluster.spec, terms, cluster.ports.clock.now(), issuers.length > 0);
  // Certificates that are refused do not "stay trusted".
  const isRefused = textsOf(await refused, "outage").length > 0;
  return [...issuers, ...(await refused), ...expiry.filter(({ level }) => !isRefused || level === "outage")];
}
