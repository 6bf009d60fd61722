import { eventually } from "../eventually";
import { descendants } from "../program/processes";
import { CLUSTER, type Scenario } from "../scenario";
import { localCluster } from "./control-plane";

/** One pod serves all cases. In a namespace of its own, it is outside of their quotas, rules and lists of pods. */
const NAME = "etcd-e2e-clients";

/**
 * Prefix for commands that must see the network as an application does. In a pod, a dial to a previous address times out; on
 * the node, it fails at once. The pods of another cluster cannot be entered, so its own prefix applies.
 */
export async function inPodNetwork(scenario: Scenario): Promise<string[]> {
  const { kube, environment } = scenario;
  const { variables, inNetwork } = environment;
  if (!variables.PULUMI_ETCD_LOCAL_STATE || variables.PULUMI_ETCD_E2E_IN_NETWORK) return inNetwork;
  await kube.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: NAME } });
  const spec = {
    // The only node that no test drains or cuts off.
    nodeName: "node-1",
    tolerations: [{ operator: "Exists" }],
    automountServiceAccountToken: false,
    containers: [{ name: "network", image: "localhost/pause:1", args: [NAME] }],
  };
  const { keeper } = localCluster(environment);
  // A new namespace refuses pods until it has its service account.
  const { pid } = await eventually("the pod of the clients to run", 120_000, async () => {
    await kube.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: NAME, namespace: NAME }, spec });
    return descendants(keeper.pid).find(({ command }) => command.startsWith(`/pause ${NAME}`));
  });
  await admit(scenario);
  return [...inNetwork, "nsenter", `--net=/proc/${pid}/ns/net`, "--"];
}

/** Opens the client ports to the pod, if the members have a NetworkPolicy, and for as long as they have it. */
async function admit({ kube, namespace, gatewayClient }: Scenario): Promise<void> {
  const type = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy" };
  const policy = await kube.get(type.apiVersion, type.kind, CLUSTER, namespace);
  if (!policy) return;
  const { podSelector } = policy.spec as { podSelector: object };
  const from = [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": NAME } } }];
  const metadata = { name: NAME, namespace, ownerReferences: [{ ...type, name: CLUSTER, uid: policy.metadata.uid }] };
  const ports = [2379, ...(gatewayClient ? [Number(new URL(gatewayClient.url).port)] : [])].map((port) => ({ port }));
  await kube.apply({ ...type, metadata, spec: { podSelector, ingress: [{ from, ports }] } });
}
