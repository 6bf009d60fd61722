import type { EtcdSpec, FailureCode } from "../../config";
import type { KubeObject } from "../../manifests";
import { type VolumeWords, volumeWords } from "../plan";
import type { HostsPorts, KubePort, KubePorts, PlatformPorts, Ports } from "../ports";
import { platformPorts } from "./platform-ports";

/** Hides the differences between Kubernetes and hosts from the code that serves both. */
export interface Platform extends PlatformPorts, Pick<KubePort, "missingPermissions"> {
  words: Words;
  lostDataCode: FailureCode;
  /** Whether a controller starts a member that is missing. */
  recreatesMembers: boolean;
  /** Describes what the same program may create for the cluster, with the error code for when waiting for it times out. */
  prerequisites: { name: string; code: FailureCode };
  /** An object in the cluster's namespace. Hosts have none. */
  object(apiVersion: string, kind: string, name: string): Promise<KubeObject | undefined>;
  /** The minor version of Kubernetes. */
  release(): Promise<number | undefined>;
  /** The cheapest read, made only for its side effect of renewing the Lease. */
  keepAlive(): Promise<unknown>;
}

/** The platform's terms, for messages. */
export interface Words extends VolumeWords {
  /** The workload's kind and name. */
  workload: string;
  /** What runs a member. */
  pod: string;
  template: string;
  /** Describes a member that has no process. */
  notStarted: string;
  /** Commands that show which members run. */
  overview: string;
  /** Commands that show why a member is not running. */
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
    missingPermissions: (permissions) => kube.missingPermissions(permissions),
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
    missingPermissions: async () => [],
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
