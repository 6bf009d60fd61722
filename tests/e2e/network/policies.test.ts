import {
  CLUSTER,
  describeChange,
  describeOnCluster,
  eventually,
  OVER_TLS,
  onScenario,
  type Scenario,
} from "../harness";
import { expectNoFailures } from "../harness/cases/clients";
import { runPod, withoutShell } from "../harness/cluster/run-pod";
import { kubectl } from "../harness/faults/nodes";
import { underLoad } from "../harness/operations/under-load";
import { whileMasqueraded, withoutMasquerading } from "./masquerade";

const STABLE_PEERS = "etcd:service.stablePeers";
const UPDATE_MS = 5 * 60_000;
const PORTS = { client: "2379", peer: "2380", metrics: "2381", metricsOverTls: "2382" };

describeOnCluster("a cluster that enforces NetworkPolicies", describeNetwork, withoutShell);

function describeNetwork() {
  const { step, current } = onScenario({ name: "network", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    scenario.addTls(),
  );

  step("is created with TLS", async () => {
    await current().stack.up({ skipPreview: true });
  });

  step(
    "without a NetworkPolicy, every pod can connect to every port",
    async () => {
      expect(await portsFor(current(), "stranger")).toEqual([PORTS.client, PORTS.peer, PORTS.metrics]);
    },
    UPDATE_MS,
  );

  step(
    "with one, each pod can connect only to its own port, and no member restarts",
    async () => {
      const { stack } = current();
      const uids = async () => (await current().pods()).map(({ uid }) => uid);
      const before = await uids();
      await stack.set({
        "etcd:networkPolicy.clients[0].podSelector.matchLabels.app": "orders",
        "etcd:networkPolicy.metrics[0].podSelector.matchLabels.app": "prometheus",
      });
      await stack.up();
      expect(await uids()).toEqual(before);
      await eventually("the NetworkPolicy to be enforced", UPDATE_MS, async () => {
        return (await portsFor(current(), "stranger")).length === 0;
      });
      const ports = await Promise.all(["orders", "prometheus"].map((app) => portsFor(current(), app)));
      expect(ports).toEqual([[PORTS.client], [PORTS.metrics]]);
    },
    UPDATE_MS,
  );

  describeOnCluster(
    "turning stable peer addresses on in a network that masquerades",
    () => step("fails and is rolled back, and no client notices", () => expectRollback(current()), 2 * UPDATE_MS),
    withoutMasquerading,
  );

  describeChange("turning them on once the network allows it", step, current, {
    ...OVER_TLS,
    name: "turn stable peers on",
    edit: ({ stack }) => stack.set({ [STABLE_PEERS]: "true" }),
    passes: 0,
    plans: [{ kind: "add-peer-services" }],
  });

  describeChange("metrics over TLS, with a rolling restart through the stable addresses", step, current, {
    ...OVER_TLS,
    name: "monitoring.tls behind a NetworkPolicy",
    edit: ({ stack }) => stack.set({ "etcd:monitoring.tls": "true" }),
    passes: 1,
    renewed: [],
  });

  step(
    "Prometheus can then connect only to the port with TLS",
    async () => {
      await eventually("the changed NetworkPolicy to be enforced", UPDATE_MS, async () => {
        return (await portsFor(current(), "prometheus")).join() === PORTS.metricsOverTls;
      });
      expect(await portsFor(current(), "stranger")).toEqual([]);
    },
    UPDATE_MS,
  );

  describeChange("turning stable peer addresses off", step, current, {
    ...OVER_TLS,
    name: "turn stable peers off",
    edit: ({ stack }) => stack.unset(STABLE_PEERS),
    passes: 0,
    renewed: ["peer"],
    plans: [{ kind: "drop-peer-services" }],
  });
}

async function expectRollback(scenario: Scenario): Promise<void> {
  await scenario.stack.set({ [STABLE_PEERS]: "true" });
  const seen = await underLoad(scenario, "masqueraded", OVER_TLS, async () => ({
    printed: await whileMasqueraded(scenario, () => scenario.stack.upRefused()),
  }));
  expect(seen.printed).toMatch(/ETCD_PEER_SERVICE_UNREACHABLE.*masquerades/s);
  const logs = ["logs", "--tail=-1", "-l", "app.kubernetes.io/component=member"];
  expect(await kubectl(scenario, "-n", scenario.namespace, ...logs)).toContain("does not match any of DNSNames");
  expect(seen.inspection.members).toHaveLength(3);
  expect(JSON.stringify(seen.inspection.members)).not.toContain("-peer.");
  expectNoFailures(seen);
}

/**
 * The ports of the first member that accept a connection of a pod with the label `app`. The pod tries for some seconds,
 * because the rules for a new pod need a moment.
 */
async function portsFor(scenario: Scenario, app: string): Promise<string[]> {
  const script = `
    for attempt in 1 2 3 4 5; do
      for port in ${Object.values(PORTS).join(" ")}; do
        nc -w 1 ${CLUSTER}-0.${CLUSTER}-pods $port </dev/null >/dev/null && echo $port >>/dev/termination-log
      done
      sleep 1
    done`;
  const accepted = await runPod(scenario, app, { script, labels: { app } });
  return [...new Set(accepted.split("\n").filter(Boolean))].sort();
}
