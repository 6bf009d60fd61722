import { plainSpec, Scenario, tlsSpec } from "../world";

const restarted = (replicas, more = {}) => tlsSpec(replicas, { rollout: { restart: "a" }, ...more });

async function behindCache(spec, leader = 0) {
  const scenario = new Scenario(spec, { durations: [60] });
  await scenario.until(spec);
  const { network, raft } = scenario.world;
  network.dnsCacheMs = 30_000;
  raft.moveLeader(raft.members[leader]);
  return scenario;
}

describe.each([3, 5])("%i members behind a DNS cache of 30 s keep every lease", (replicas) => {
  test.each([
    ["adding TLS", plainSpec(replicas), tlsSpec(replicas)],
    ["removing TLS", tlsSpec(replicas), plainSpec(replicas)],
    ["a new CA", tlsSpec(replicas), tlsSpec(replicas, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } })],
    ["a restart", tlsSpec(replicas), restarted(replicas)],
    ["an upgrade", tlsSpec(replicas, { version: "3.6.17" }), tlsSpec(replicas)],
  ])("through %s, and hand over to the member that restarted first", async (_, from, to) => {
    const scenario = await behindCache(from);
    const { planned, recorded } = await scenario.once(to);
    scenario.verify();
    const { moves, evictions } = scenario.invariants;
    expect(moves.map((move) => move.to)).toEqual(evictions.filter((_, index) => index % replicas === 0));
    expect(recorded).toEqual(planned);
  });
});
