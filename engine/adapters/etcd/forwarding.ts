import type { CallOptions } from "@grpc/grpc-js";
import type { Etcd3 } from "etcd3";
import { rawCall } from "./raw-call";

/**
 * The timeout of each attempt, on top of one round trip. Each attempt dials again, and may reach a different DNS
 * server. Together they take less time than the timeout of a renewal's first dial.
 */
const ATTEMPTS_MS = [150, 150, 300, 700];

/** A follower forwards a TTL query for any lease to the leader, as it does a renewal. An empty request queries lease 0. */
export async function forwardsToLeader(client: Etcd3, options: CallOptions): Promise<boolean> {
  const start = performance.now();
  // The first attempt does not wait for this measurement, but its timeout does.
  const roundTrip = client.maintenance.status(options).then(() => performance.now() - start);
  for (const ms of ATTEMPTS_MS) {
    const [limit, startedAt] = [new AbortController(), performance.now()];
    const attempt = rawCall(client, "Lease/LeaseTimeToLive", Buffer.alloc(0), options, limit.signal);
    let timer: NodeJS.Timeout | undefined;
    const timed = roundTrip.then((trip) => {
      timer = setTimeout(() => limit.abort(), startedAt + trip + ms - performance.now());
    });
    try {
      await Promise.all([attempt, timed]);
      return true;
    } catch (error) {
      await roundTrip;
      if (!/DEADLINE_EXCEEDED|CANCELLED|request timed out|request canceled/.test((error as Error).message)) throw error;
    } finally {
      clearTimeout(timer);
    }
  }
  return false;
}
