import { join } from "node:path";
import { DEFAULT_VERSION } from "../../config/input";
import { CLUSTER, describeChange, describeCreation, describeOnCluster, onScenario, type Scenario } from "./harness";
import { etcdctlAt } from "./harness/load/etcdctl";
import { plannedSteps } from "./harness/program/step-log";
import { lowestVersions, versionInUse } from "./harness/program/unlocked";

/** With a single member no write succeeds during a restart: retries must last longer than that. */
const retry = { overallMs: 30_000, eitherScheme: true };

/** A sidecar that needs no image of its own, and a place for the pod. */
async function addToPod({ stack, environment }: Scenario): Promise<void> {
  const { image = `quay.io/coreos/etcd:v${DEFAULT_VERSION}` } = environment;
  const command = ["/usr/local/bin/etcd", "gateway", "start", "--listen-addr=127.0.0.1:23790"];
  const pod = {
    nodeSelector: { "kubernetes.io/os": "linux" },
    sidecars: [{ name: "gateway", image, imagePullPolicy: "IfNotPresent", command }],
  };
  await stack.set({ "etcd:pod": JSON.stringify(pod) });
}

interface Event {
  reason: string;
  source: { component?: string };
  involvedObject: { kind: string; name: string };
}

/** The writers connect from outside of the namespace, so the NetworkPolicy lists them by address. */
const everywhere = [{ ipBlock: { cidr: "0.0.0.0/0" } }];

async function expose({ stack }: Scenario): Promise<void> {
  await stack.set({
    "etcd:service": JSON.stringify({ type: "NodePort", allowInsecure: true }),
    "etcd:networkPolicy": JSON.stringify({ clients: everywhere }),
  });
}

/** The client Service's address for clients outside: a node, and the port that Kubernetes chose. */
async function nodePortAddress({ kube, namespace }: Scenario): Promise<string> {
  const service = await kube.get("v1", "Service", CLUSTER, namespace);
  const [port] = (service!.spec as { ports: { nodePort: number }[] }).ports;
  const [node] = await kube.list("v1", "Node");
  const { addresses } = node!.status as { addresses: { type: string; address: string }[] };
  const address = addresses.find(({ type }) => type === "InternalIP")?.address;
  return `${address}:${port?.nodePort}`;
}

describeOnCluster("one member with a sidecar, open to clients outside", () => {
  const options = { name: "one", replicas: 1, issuerKind: "Issuer", installed: "lowest" } as const;
  const { step, current } = onScenario(options, async (scenario) => {
    await addToPod(scenario);
    await expose(scenario);
  });

  describeCreation("created without TLS", step, current, "http");

  step("it runs with the lowest versions that the package allows, also of the Kubernetes plugin", async () => {
    const { stack } = current();
    const lowest = lowestVersions();
    for (const [name, version] of Object.entries(lowest))
      expect([name, versionInUse(stack.project, name)]).toEqual([name, version]);
    const { resources } = JSON.parse(await stack.exportState()).deployment;
    const provider = resources.find(({ type }: { type: string }) => type === "pulumi:providers:kubernetes");
    expect(provider.inputs.version).toBe(lowest["@pulumi/kubernetes"]);
  });

  step("a client writes through a node's port, and the NetworkPolicy allows it", async () => {
    const scenario = current();
    const address = await nodePortAddress(scenario);
    expect(await etcdctlAt(scenario, "http", address, "put", "outside", "1")).toBe("OK\n");
    const policy = await scenario.kube.get("networking.k8s.io/v1", "NetworkPolicy", CLUSTER, scenario.namespace);
    expect(policy).toMatchObject({
      spec: { ingress: expect.arrayContaining([{ from: everywhere, ports: [{ port: 2379, protocol: "TCP" }] }]) },
    });
  });

  step(
    "the plan is shown with Pulumi's flags for troubleshooting, and without the engine's log",
    async () => {
      const scenario = current();
      const { stack, folder } = scenario;
      const saved = stack.saveConfig();
      await scenario.addTls();
      const flags = ["--logflow", "-v=3", "--tracing", `file:${join(folder, "preview.trace")}`];
      const preview = await stack.preview({ flags, asOnTerminal: true });
      const restart = { kind: "restart", member: `${CLUSTER}-0`, count: 1 };
      expect(plannedSteps(preview)).toContainEqual(expect.objectContaining(restart));
      expect(preview.stdout).toContain("lose access");
      expect(preview.stdout).not.toContain("did not take them");

      const env = {
        NODE_OPTIONS: `--require ${JSON.stringify(join(__dirname, "harness/program/no-engine-address.js"))}`,
      };
      const printed = (await stack.preview({ env, asOnTerminal: true })).stdout;
      for (const text of ["did not take them", "etcd: Plan: ", "lose access"]) expect(printed).toContain(text);
      stack.restoreConfig(saved);
    },
    360_000,
  );

  describeChange("adding TLS", step, current, {
    name: "add",
    from: "http",
    to: "https",
    edit: (each) => each.addTls(),
    retry,
  });

  step("Events of the StatefulSet tell of the restart, and of the end", async () => {
    const { kube, namespace } = current();
    const events = (await kube.list("v1", "Event", namespace)) as unknown as Event[];
    const own = events.filter(({ source }) => source.component === "pulumi-etcd");
    expect(own.map(({ involvedObject: { kind, name } }) => `${kind} ${name}`)).toEqual(
      own.map(() => `StatefulSet ${CLUSTER}`),
    );
    expect(own.map(({ reason }) => reason)).toEqual(["RollingRestartStarted", "MemberRestarted", "UpdateCompleted"]);
  });

  describeChange("removing TLS", step, current, {
    name: "remove",
    from: "https",
    to: "http",
    edit: (each) => each.removeTls(),
    retry,
  });

  step("the pod still has its sidecar and its place", async () => {
    const { kube, namespace } = current();
    const pod = await kube.get("v1", "Pod", `${CLUSTER}-0`, namespace);
    expect(pod).toMatchObject({
      spec: { nodeSelector: { "kubernetes.io/os": "linux" } },
      status: {
        containerStatuses: [
          { name: "etcd", ready: true },
          { name: "gateway", ready: true },
        ],
      },
    });
  });
});
