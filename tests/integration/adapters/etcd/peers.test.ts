import { PeerHistory } from "../../../../engine/adapters/etcd/peers";

/** The metrics of a follower whose leader is `a1`, and whose gauge calls `b2` inactive. A heartbeat has 20 bytes. */
const metrics = ({ sent = 0, heard = 0, failures = 3 }) => `
etcd_network_active_peers{Local="c3",Remote="a1"} 1
etcd_network_active_peers{Local="c3",Remote="b2"} 0
etcd_network_peer_received_bytes_total{From="0"} ${1000 + 20 * heard}
etcd_network_peer_received_bytes_total{From="a1"} 1.2e+06
etcd_network_peer_sent_bytes_total{To="a1"} 5.4e+06
etcd_network_peer_sent_bytes_total{To="b2"} ${500 + 20 * sent}
etcd_network_peer_sent_failures_total{To="b2"} ${failures}
`;

test.each([
  ["heartbeats go both ways", 15_000, { sent: 18, heard: 36 }, ["a1", "b2"]],
  ["they were not watched for long enough", 5000, { sent: 6, heard: 12 }, ["a1"]],
  ["the first reading is too old", 60_000, { sent: 18, heard: 90 }, ["a1"]],
  ["there is no stream", 15_000, { sent: 0, heard: 18 }, ["a1"]],
  ["heartbeats are sent into a cut network", 15_000, { sent: 18, heard: 20 }, ["a1"]],
  ["the peer has stopped meanwhile", 15_000, { sent: 4, heard: 22, failures: 5 }, ["a1"]],
])("a peer that the gauge calls inactive, if %s", (_, ms, later, connected) => {
  const history = new PeerHistory();
  expect(history.connected(metrics({}), 0)).toEqual(["a1"]);
  expect(history.connected(metrics(later), ms)).toEqual(connected);
});
