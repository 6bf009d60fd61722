import type { CallOptions } from "@grpc/grpc-js";
import type { Etcd3 } from "etcd3";
import { rawCall } from "./raw-call";

/**
 * The time for each attempt, beyond a round trip. Each one dials again, and may get another DNS server. Together they end
 * before a renewal's first dial has timed out.
 */
const ATTEMPTS_MS = [150, 150, 300, 700];

/** A follower passes a question about any lease on to the leader, as it does a renewal. An empty request asks for the ID 0. */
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
