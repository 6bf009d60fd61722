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
  await client.maintenance.status(options);
  const roundTrip = performance.now() - start;
  for (const ms of ATTEMPTS_MS) {
    const deadline = Math.min(Date.now() + roundTrip + ms, Number(options.deadline));
    try {
      await rawCall(client, "Lease/LeaseTimeToLive", Buffer.alloc(0), { ...options, deadline });
      return true;
    } catch (error) {
      if (!/DEADLINE_EXCEEDED|CANCELLED|request timed out|request canceled/.test((error as Error).message)) throw error;
    }
  }
  return false;
}
