import { bootstrapName, type EtcdSpec, ledgerName } from "../../config";
import { labels, SNAPSHOT_IN_USE, shutsOut } from "../../manifests";
import type { KubePort, LedgerStore, LivePod, LockPort, MembersPort, PlatformPorts, Ports } from "../ports";
import { revocationsOn } from "./revocation-store";
import { certificatesOn } from "./secrets";

/** The name of the Lease that identifies a cluster's running update. */
export function leaseName({ name }: Pick<EtcdSpec, "name">): string {
  return `${name}-rollout`;
}

export function platformPorts(ports: Ports): PlatformPorts {
  if (!("kube" in ports)) return ports;
  const { kube } = ports;
  return {
    members: membersOn(kube),
    certificates: certificatesOn(kube),
    lock: lockOn(kube),
    ledger: ledgerOn(kube),
    revocations: revocationsOn(kube),
  };
}

function membersOn(kube: KubePort): MembersPort {
  return {
    ping: () => kube.ping(),
    workload: (spec) => kube.workload(spec),
    pods: (spec) => readPods(kube, spec),
    setTemplate: async (workload) => void (await kube.apply(workload)),
    bootstrap: (cluster) => kube.configMapData(cluster.namespace, bootstrapName(cluster)),
  };
}

/**
 * A new member that its peers reject exits the same way as one that lost its data. The bootstrap settings tell them
 * apart.
 */
async function readPods(kube: KubePort, spec: EtcdSpec): Promise<LivePod[]> {
  const pods = await kube.pods(spec);
  if (!pods.some(({ exit }) => exit === "not-joined")) return pods;
  const bootstrap = await kube.configMapData(spec.namespace, bootstrapName(spec));
  return pods.map((pod) =>
    pod.exit === "not-joined" && shutsOut(spec, bootstrap, pod.ordinal) ? { ...pod, exit: "lost-data" } : pod,
  );
}

function lockOn(kube: KubePort): LockPort {
  return {
    read: (cluster) => kube.get("coordination.k8s.io/v1", "Lease", cluster.namespace, leaseName(cluster)),
    create: (lease) => kube.create(lease),
    replace: (lease) => kube.replace(lease),
  };
}

/** The key in the ledger's ConfigMap. Like the volumes, the ConfigMap outlives the workload and the stack. */
const LEDGER_KEY = "ledger.json";

function ledgerOn(kube: KubePort): LedgerStore {
  return {
    async read(cluster) {
      const [namespace, name] = [cluster.namespace, ledgerName(cluster)];
      return {
        text: (await kube.configMapData(namespace, name))?.[LEDGER_KEY],
        place: `ConfigMap ${namespace}/${name}`,
      };
    },

    async write(cluster, text, inUse = "") {
      const metadata = { name: ledgerName(cluster), namespace: cluster.namespace, labels: labels(cluster, "ledger") };
      const data = { [LEDGER_KEY]: text, [SNAPSHOT_IN_USE]: inUse };
      await kube.apply({ apiVersion: "v1", kind: "ConfigMap", metadata, data });
    },
  };
}
