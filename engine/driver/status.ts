import { holdsUntil, type LeafTerm } from "../checks";
import { type Cluster, early } from "../cluster";
import type { Ports } from "../ports";
import { noticesOf, runChecks, textsOf } from "../update";
import type { DriverPorts } from "./access";
import { findDifference } from "./differences";
import { dueOf, type FoundTrustExpiry, lifetimesAfter, readLifetimes } from "./expiry";
import type { DriverFacts } from "./notice";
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
  const isIdle = !hasWork && !isReadOnly;
  const { previous, renewals } = request;
  const read = (): Promise<LeafTerm[]> =>
    hasWork ? lifetimesAfter(cluster, request, renewals) : readLifetimes(cluster, request);
  const lifetimes = early(isReadOnly ? Promise.resolve([]) : read());
  const running = hasWork ? previous : spec;
  const notices = (await runChecks("status", [{ ...request, cluster, running, lifetimes }])).flat();
  // Hashing delays clients, so a preview leaves it to the update. That compares at its end if it has anything to do.
  if (isIdle && textsOf(notices, "drift").length === 0 && (!isPreview || request.isLastCheck))
    notices.push(...noticesOf("drift", [(await findDifference(cluster))?.text]));
  for (const { level, text } of notices.filter((each) => !each.isInPlan && (isPreview || each.level === "drift"))) {
    if (level === "note") ports.report.plan([text]);
    else ports.report.warn(text);
  }
  const found = { drift: textsOf(notices, "drift"), outages: hasWork ? [] : textsOf(notices, "outage") };
  if (!isIdle) return found;
  const [terms, now] = [await lifetimes, ports.clock.now()];
  const end = holdsUntil(terms);
  return { ...found, horizon: end && { at: end.at, now }, due: dueOf(spec, terms, now) };
}
