/** Nine stream heartbeats, so that being off by one heartbeat cannot mask a peer that sends none. */
const WINDOW_MS = 15_000;

interface Reading {
  at: number;
  /** The metric values by peer ID. */
  active: Map<string, number>;
  sent: Map<string, number>;
  failures: Map<string, number>;
  /** Bytes of heartbeats received on all incoming streams. The metric does not identify their sender. */
  heard: number;
}

/**
 * Derives the peers that one member is connected to from its metrics.
 *
 * etcd's active-peers gauge reflects the last event for a peer. If a dial to an old address times out after the streams
 * to the new address were opened, the gauge stays at 0 permanently. Such a peer counts as connected once the heartbeats
 * on the streams prove it.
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

/**
 * Sending alone proves nothing, because it succeeds even in a network partition. Every peer must have sent as much
 * back.
 */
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
