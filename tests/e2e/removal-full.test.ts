import { devNull } from "node:os";
import { describeOnCluster, onScenario } from "./harness";
import { expectNoFailures } from "./harness/cases/clients";
import { fromAfar } from "./harness/cluster/distance";
import { updateUnderLoad } from "./harness/operations/recorded-update";
import { BackgroundCommand } from "./harness/program/command";

const UPDATE_MS = 600_000;

/** A stopping member waits 7 s for such a watch, with its port closed, before it sends its TLS clients away. */
async function withPlaintextWatches({ environment, members, user }, work) {
  const watches = members.map(({ address }) => {
    const flags = [`--endpoints=http://${address}`, `--user=${user.name}:${user.password}`, "--dial-timeout=30s"];
    const command = [...environment.inNetwork, "etcdctl", ...flags, "watch", "quiet"];
    return new BackgroundCommand(command, environment.variables, devNull);
  });
  try {
    const result = await work();
    expect(watches[0].code).toBeUndefined();
    return result;
  } finally {
    for (const watch of watches) watch.kill();
  }
}

// The removal must come after the member's last client has left, and before the pod's successor serves.
describeOnCluster("a client on every member, while Pulumi is 100 ms away", () => {
  const title = "5 members with users and both schemes, a client on each, 100 ms away";
  const options = { name: "removal", title, replicas: 5, issuerKind: "Issuer" };
  const { step, current } = onScenario(options, async (scenario) => {
    await scenario.enableAuth();
    await scenario.stack.set({ "etcd:tls.issuer.generation": "1", "etcd:tls.client.alsoPlaintext": "true" });
  });

  step("five members are created", () => current().stack.up({ skipPreview: true }), UPDATE_MS);

  step(
    "scaling to three fails no request",
    async () => {
      const scenario = current();
      await scenario.stack.set({ "etcd:replicas": "3" });
      const urls = scenario.members.map(({ address }) => `https://${address}`);
      const load = { from: "https", to: "https", urls, onlyGo: true, keepsStreams: true };
      const seen = await updateUnderLoad(scenario, "scale to 3", load, () =>
        withPlaintextWatches(scenario, () => fromAfar(scenario, 100, () => scenario.stack.up({ skipPreview: true }))),
      );
      expect(seen.inspection.members).toHaveLength(3);
      expect(seen.writers[0].acknowledged).toBeGreaterThan(100);
      expect(seen.lost).toEqual([]);
      expectNoFailures(seen);
    },
    UPDATE_MS,
  );
});
