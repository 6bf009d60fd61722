import {
  CLUSTER,
  describeChange,
  describeCreation,
  describeOnCluster,
  eventually,
  OVER_TLS,
  onScenario,
  type Scenario,
} from "../harness";
import { runPod, withoutShell } from "../harness/cluster/run-pod";

const UPDATE_MS = 5 * 60_000;
const PORTS = { client: "2379", peer: "2380", metrics: "2381", metricsOverTls: "2382" };

describeOnCluster("a cluster that enforces NetworkPolicies", describeNetwork, withoutShell);

function describeNetwork() {
  const { step, current } = onScenario({ name: "network", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    scenario.addTls(),
  );

  describeCreation("created with TLS", step, current, "https");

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
      expect(await portsFor(current(), "orders")).toEqual([PORTS.client]);
      expect(await portsFor(current(), "prometheus")).toEqual([PORTS.metrics]);
    },
    UPDATE_MS,
  );

  describeChange("metrics over TLS", step, current, {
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
