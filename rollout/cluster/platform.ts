import type { EtcdSpec, FailureCode } from "../../config";
import type { KubeObject } from "../../manifests";
import { type VolumeWords, volumeWords } from "../plan";
import type { HostsPorts, KubePort, KubePorts, PlatformPorts, Ports } from "../ports";
import { platformPorts } from "./platform-ports";

/** What differs between Kubernetes and hosts for the code that they share. */
export interface Platform extends PlatformPorts, Pick<KubePort, "missingRights"> {
  words: Words;
  lostDataCode: FailureCode;
  /** Whether a controller starts a member that is missing. */
  recreatesMembers: boolean;
  /** What the same program may create for the cluster, and the code of waiting for it in vain. */
  prerequisites: { name: string; code: FailureCode };
  /** An object in the cluster's namespace. Hosts have none. */
  object(apiVersion: string, kind: string, name: string): Promise<KubeObject | undefined>;
  /** The minor version of Kubernetes. */
  release(): Promise<number | undefined>;
  /** The cheapest read, whose side effect is that the Lease is renewed. */
  keepAlive(): Promise<unknown>;
}

/** What messages call things. */
export interface Words extends VolumeWords {
  /** Its kind and name. */
  workload: string;
  /** What runs a member. */
  pod: string;
  template: string;
  /** Said of a member that has no process. */
  notStarted: string;
  /** Commands that show which members run. */
  overview: string;
  /** Commands that show why one does not. */
  inspection: string;
  recovery: string;
  lostMajority: string;
}

export function platformOf(ports: Ports, spec: EtcdSpec): Platform {
  return "kube" in ports ? onKubernetes(ports, spec) : onHosts(ports, spec);
}

function onKubernetes(ports: KubePorts, spec: EtcdSpec): Platform {
  const { kube } = ports;
  return {
    ...platformPorts(ports),
    recreatesMembers: true,
    lostDataCode: "ETCD_DATA_LOST",
    prerequisites: { name: "the objects that this program creates for the cluster", code: "ETCD_PREREQUISITE_MISSING" },
    object: (apiVersion, kind, name) => kube.get(apiVersion, kind, spec.namespace, name),
    release: () => kube.release(),
    missingRights: (rights) => kube.missingRights(rights),
    keepAlive: () => kube.pods(spec),
    words: {
      ...volumeWords(false),
      workload: `${spec.workload.kind} ${spec.name}`,
      pod: "pod",
      template: "pod template",
      notStarted: "has no pod",
      overview: `\`kubectl -n ${spec.namespace} get pods\``,
      inspection: `\`kubectl -n ${spec.namespace} describe pod NAME\`, \`kubectl -n ${spec.namespace} logs NAME\``,
      recovery: "docs/recovery.md",
      lostMajority: "docs/recovery.md (Most of the volumes are lost)",
    },
  };
}

function onHosts(ports: HostsPorts, spec: EtcdSpec): Platform {
  const { service } = spec.hosts!;
  return {
    ...platformPorts(ports),
    recreatesMembers: false,
    lostDataCode: "ETCD_HOST_DATA_LOST",
    prerequisites: { name: "the hosts that this program creates", code: "ETCD_HOST_UNREACHABLE" },
    object: async () => undefined,
    release: async () => undefined,
    missingRights: async () => [],
    keepAlive: () => ports.lock.read(spec),
    words: {
      ...volumeWords(true),
      workload: `HostSet ${spec.name}`,
      pod: "host",
      template: "unit",
      notStarted: "is not installed",
      overview: `\`systemctl status ${service}\``,
      inspection: `\`systemctl status ${service}\`, \`journalctl -u ${service}\``,
      recovery: "docs/hosts-recovery.md",
      lostMajority: "docs/hosts-recovery.md (Most members have lost their data)",
    },
  };
}
