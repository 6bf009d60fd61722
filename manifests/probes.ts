import type { core } from "@pulumi/kubernetes/types/input";
import { electionTimes } from "../config";
import type { MemberSpec } from "./types";

/** Liveness path that keeps passing during defragmentation. */
export const LIVE_PROCESS = "/livez?exclude=serializable_read";

/** Liveness path that requires a leader. It excludes alarms, which are cluster-wide and survive a restart. */
export const LIVE_LEADER = "/health?exclude=NOSPACE&exclude=CORRUPT";

/** Up to two election timeouts to detect the loss of the leader, and two for each of two split votes. */
const TIMEOUTS_PER_ELECTION = 6;

const get = (path: string): core.v1.Probe => ({ httpGet: { path, port: "metrics", scheme: "HTTP" } });

/**
 * Startup and readiness check that the member serves requests (/readyz needs a leader).
 *
 * A member may take half an hour to start: a restart would not help a member that waits for quorum or reads a large
 * database. The liveness probe begins only after that.
 */
export function probes(spec: MemberSpec): Record<`${"startup" | "readiness" | "liveness"}Probe`, core.v1.Probe> {
  return {
    startupProbe: { ...get("/readyz"), periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 1800 },
    readinessProbe: { ...get("/readyz"), periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 3 },
    livenessProbe: spec.pod?.liveness === "leader" ? leaderProbe(spec) : localProbe(spec),
  };
}

function localProbe({ pod }: MemberSpec): core.v1.Probe {
  const path = pod?.liveness === "process" ? LIVE_PROCESS : "/livez";
  return { ...get(path), periodSeconds: 10, timeoutSeconds: 15, failureThreshold: 8 };
}

/**
 * Without a leader, a check fails at once. During a defragmentation, it fails only at etcd's own timeout of 7 s, and checks
 * do not overlap. So the same 18 failures take 18 s in one case, and two minutes in the other.
 */
function leaderProbe({ tls: _, ...spec }: MemberSpec): core.v1.Probe {
  const electionSeconds = Math.ceil((TIMEOUTS_PER_ELECTION * electionTimes(spec).election) / 1000);
  return {
    ...get(LIVE_LEADER),
    periodSeconds: 1,
    timeoutSeconds: 7,
    failureThreshold: Math.max(18, electionSeconds),
    // The member has nothing to hand over, and keeps its watches open until it exits.
    terminationGracePeriodSeconds: 1,
  };
}
