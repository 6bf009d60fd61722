import { eventually } from "../eventually";
import { etcdctlAt } from "../load/etcdctl";
import { RETRIES } from "../load/writers";
import { CLUSTER, type Scenario } from "../scenario";

/** Deploys etcd's gRPC proxy, which reads its CAs only at its start, behind a Service. Waits until it is available. */
export async function deployProxy(
  scenario: Scenario,
  name: string,
  secretName: string,
  replicas: number,
): Promise<void> {
  const { kube, namespace } = scenario;
  const [metadata, labels] = [{ name, namespace }, { app: name }];
  const template = { metadata: { labels }, spec: await podSpec(scenario, secretName) };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  await kube.apply({
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: { selector: labels, ports: [{ port: 2379 }] },
  });
  await kube.apply({ apiVersion: "apps/v1", kind: "Deployment", metadata, spec });
  await eventually(`${name} to be available`, 120_000, async () => {
    const { status } = (await kube.get("apps/v1", "Deployment", name, namespace))!;
    return (status as { availableReplicas?: number }).availableReplicas === replicas;
  });
}

async function podSpec({ kube, namespace, service, members }: Scenario, secretName: string): Promise<object> {
  const member = (await kube.get("v1", "Pod", members[0]!.name, namespace))!.spec as {
    containers: [{ image: string }];
  };
  const endpoints = [service, ...members].map(({ address }) => `https://${address}`);
  const files = ["--cacert=/trust/ca.crt", "--cert=/client/tls.crt", "--key=/client/tls.key"];
  const container = {
    name: "proxy",
    image: member.containers[0].image,
    command: ["etcd", "grpc-proxy", "start", `--endpoints=${endpoints}`, "--listen-addr=0.0.0.0:2379", ...files],
    // Each probe makes the proxy read from etcd.
    readinessProbe: { httpGet: { path: "/health", port: 2379 }, periodSeconds: 1 },
    volumeMounts: ["trust", "client"].map((name) => ({ name, mountPath: `/${name}` })),
  };
  const volumes = [
    { name: "trust", configMap: { name: `${CLUSTER}-trust-bundle` } },
    { name: "client", secret: { secretName } },
  ];
  // etcd would take the variables of the Service `etcd` for flags.
  return { enableServiceLinks: false, terminationGracePeriodSeconds: 2, containers: [container], volumes };
}

/** One write through the proxy's Service, with the patience of the other client that retries. */
export async function writeThrough(scenario: Scenario, name: string): Promise<void> {
  const address = scenario.service.address.replace(CLUSTER, name);
  await eventually(`a write through ${name}`, RETRIES.overallMs, () =>
    etcdctlAt(scenario, "http", address, "put", name, "1"),
  );
}

export async function removeProxy({ kube, namespace }: Scenario, name: string): Promise<void> {
  await kube.delete("apps/v1", "Deployment", name, namespace);
  await eventually(`the pods of ${name} to end`, 60_000, async () =>
    (await kube.list("v1", "Pod", namespace)).every(({ metadata }) => metadata.labels?.app !== name),
  );
}
