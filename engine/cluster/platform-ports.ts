import { bootstrapName, type EtcdSpec, issuedRecordName, ledgerName, revocationsName } from "../../config";
import { CRL_FILE, LIST_FILE, labels, renderRevocations, SNAPSHOT_IN_USE, shutsOut } from "../../manifests";
import type {
  KubePort,
  LedgerStore,
  LivePod,
  LockPort,
  MembersPort,
  PlatformPorts,
  Ports,
  RevocationStore,
} from "../ports";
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
    read: (cluster) => readText(kube, cluster.namespace, ledgerName(cluster), LEDGER_KEY),
    async write(cluster, text, inUse = "") {
      const metadata = { name: ledgerName(cluster), namespace: cluster.namespace, labels: labels(cluster, "ledger") };
      const data = { [LEDGER_KEY]: text, [SNAPSHOT_IN_USE]: inUse };
      await kube.apply({ apiVersion: "v1", kind: "ConfigMap", metadata, data });
    },
  };
}

const RECORD_KEY = "issued.json";

/** Two ConfigMaps, because only the list belongs in a lock file: the record changes with every renewal. */
function revocationsOn(kube: KubePort): RevocationStore {
  return {
    read: (cluster) => readText(kube, cluster.namespace, issuedRecordName(cluster), RECORD_KEY),
    async write(cluster, text) {
      const { namespace } = cluster;
      const metadata = { name: issuedRecordName(cluster), namespace, labels: labels(cluster, "ledger") };
      await kube.apply(
        { apiVersion: "v1", kind: "ConfigMap", metadata, data: { [RECORD_KEY]: text } },
        { isInert: true },
      );
    },

    async lists(cluster) {
      const found = await kube.get("v1", "ConfigMap", cluster.namespace, revocationsName(cluster));
      const { data, binaryData } = (found ?? {}) as Record<string, Record<string, string> | undefined>;
      return [found && { json: data?.[LIST_FILE] ?? "", crl: binaryData?.[CRL_FILE] ?? "" }];
    },

    writeList: async (cluster, files) => void (await kube.apply(renderRevocations(cluster, files))),
  };
}

async function readText(kube: KubePort, namespace: string, name: string, key: string) {
  return { text: (await kube.configMapData(namespace, name))?.[key], place: `ConfigMap ${namespace}/${name}` };
}
