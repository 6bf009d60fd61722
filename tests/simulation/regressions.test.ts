import "./world/quick";
import { REGRESSIONS } from "./regressions";
import { EngineKilled, live, ownCaSpec, plainSpec, Scenario, tlsSpec } from "./world";

test.each(Object.entries(REGRESSIONS))("%s", async (_, { ending, failures, ...schedule }) => {
  const scenario = await live(schedule);
  scenario.verify();
  if (ending) expect(scenario.ending).toBe(ending);
  if (failures !== undefined) expect(scenario.failures).toHaveLength(failures);
});

test.each(["apply Certificate db-probe", "delete Certificate db-probe", "delete Secret db-probe"])(
  "killed at %s while the issuer is asked for its CA, and reverted: no probe is left",
  async (at) => {
    const scenario = await live({ replicas: 3, change: "add", revert: true, faults: [{ kind: "kill-after", at }] });
    scenario.verify();
    expect(scenario.ending).toBe("reverted after a kill");
    const { certificates, secrets } = scenario.world.certManager;
    expect([...certificates.keys(), ...secrets.keys()]).toEqual([]);
  },
);

test("probes of another cluster are left alone", async () => {
  const spec = tlsSpec();
  const scenario = new Scenario(spec);
  const { certManager } = scenario.world;
  const labels = { "pulumi-etcd/probe-of": "another" };
  const issuerRef = { kind: "Issuer", name: "ca-a" };
  const theirs = { secretName: "another-probe", secretTemplate: { labels }, issuerRef };
  const metadata = { name: "another-probe", namespace: "data", labels };
  certManager.apply({ apiVersion: "cert-manager.io/v1", kind: "Certificate", metadata, spec: theirs });
  scenario.world.timeline.advance(10_000);
  await scenario.once(spec);
  expect(certManager.certificates.has("another-probe")).toBe(true);
  expect(certManager.secrets.has("another-probe")).toBe(true);
});

// Each pod comes back on the template's scheme: a majority must be registered under that scheme before.
test.each([
  ["add", plainSpec(), tlsSpec(), "db-1"],
  ["remove", tlsSpec(), plainSpec(), "db-2"],
])(
  "%s: killed when the template has changed the scheme of the peers, then every node is drained",
  async (_, before, after, first) => {
    const scenario = await Scenario.settled(before);
    scenario.disturb([{ kind: "kill-after", after: "register the peer URLs", at: "apply StatefulSet" }]);
    await expect(scenario.once(after)).rejects.toBeInstanceOf(EngineKilled);
    const { world } = scenario;
    expect(world.raft.members.filter(({ peerUrls }) => peerUrls.length === 2).map(({ name }) => name)).toEqual([first]);
    scenario.invariants.podsReplaced = true;
    for (const ordinal of [2, 1, 0]) {
      world.deletePod(world.pods[ordinal]!);
      world.timeline.advance(30_000);
    }
    const stages = new Set(world.raft.members.map(({ process }) => process?.stage.peer));
    expect([...stages]).toEqual([after.tls ? "tls" : "bridge"]);
    expect(world.raft.hasQuorum()).toBe(true);
    await scenario.until(after);
    scenario.verify();
  },
);

test.each([
  ["added", plainSpec(), tlsSpec()],
  ["added with an own CA", plainSpec(), ownCaSpec()],
  ["removed", tlsSpec(), plainSpec()],
])("TLS is %s, and the StorageClass changes: the preview asks members as they run now", async (_, before, after) => {
  const scenario = await Scenario.settled(before);
  const fast = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name: "fast" } };
  scenario.world.surroundings.set("StorageClass/fast", fast);
  await scenario.until({ ...after, storage: { ...after.storage, className: "fast" } });
  expect(scenario.failures).toEqual([]);
  scenario.verify();
});
