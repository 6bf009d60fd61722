/** Nine heartbeats of a stream, so that one more or less cannot make up for a peer that sends none. */
const WINDOW_MS = 15_000;

interface Reading {
  at: number;
  /** The values by ID of the peer. */
  active: Map<string, number>;
  sent: Map<string, number>;
  failures: Map<string, number>;
  /** Bytes of the heartbeats on all incoming streams. They name no sender. */
  heard: number;
}

/**
 * The peers to which one member is connected, from its metrics.
 *
 * etcd's gauge of active peers shows the last event of a peer. If a dial to an old address times out after the streams to the
 * new one were opened, it stays 0 for good. Such a peer counts once the heartbeats on the streams prove the connection.
 */
export class PeerHistory {
  #readings: Reading[] = [];

  /** IDs of the connected peers, in hexadecimal. `at`: a monotonic time in milliseconds. */
  connected(metrics: string, at: number): string[] {
    const now: Reading = {
      at,
      active: valuesOf(metrics, "active_peers", "Remote"),
      sent: valuesOf(metrics, "peer_sent_bytes_total", "To"),
      failures: valuesOf(metrics, "peer_sent_failures_total", "To"),
      heard: valuesOf(metrics, "peer_received_bytes_total", "From").get("0") ?? 0,
    };
    this.#readings = [...this.#readings.filter((each) => at - each.at <= 2 * WINDOW_MS), now];
    const before = this.#readings.findLast((each) => at - each.at >= WINDOW_MS);
    const peers = [...now.active.keys()];
    return peers.filter((id) => now.active.get(id)! > 0 || (before && exchangesHeartbeats(id, before, now)));
  }
}

/** Sending alone proves nothing, because it succeeds into a cut network. As much must have come back from every peer. */
function exchangesHeartbeats(id: string, before: Reading, now: Reading): boolean {
  const sentTo = (peer: string): number => (now.sent.get(peer) ?? 0) - (before.sent.get(peer) ?? 0);
  const senders = [...now.active].filter(([peer, active]) => active > 0 || before.active.get(peer) || sentTo(peer) > 0);
  const hasFailed = now.failures.get(id) !== before.failures.get(id);
  return sentTo(id) > 0 && !hasFailed && now.heard - before.heard >= senders.length * sentTo(id);
}

export function roundTripsIn(metrics: string): Record<string, number> {
  return Object.fromEntries(valuesOf(metrics, "peer_round_trip_time_seconds_sum", "To"));
}

function valuesOf(metrics: string, name: string, label: string): Map<string, number> {
  const lines = metrics.matchAll(new RegExp(`^etcd_network_${name}\\{.*\\b${label}="([0-9a-f]+)".*\\} (\\S+)$`, "gm"));
  return new Map([...lines].map(([, id, value]) => [id!, Number(value)]));
}
