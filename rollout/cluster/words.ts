import type { EtcdSpec } from "../../config";

/** What messages call the things that differ between Kubernetes and hosts. */
export interface Words {
  /** Where a member has its data. */
  volume: string;
  volumes: string;
  /** What runs a member. */
  pod: string;
  /** Commands that show which members run. */
  overview: string;
  /** Commands that show why one does not. */
  inspection: string;
  recovery: string;
  lostMajority: string;
}

export function volumeWords(onHosts: boolean): Pick<Words, "volume" | "volumes"> {
  return onHosts ? { volume: "data directory", volumes: "data directories" } : { volume: "volume", volumes: "volumes" };
}

const ON_KUBERNETES: Words = {
  ...volumeWords(false),
  pod: "pod",
  overview: "kubectl get pods",
  inspection: "kubectl describe pod, kubectl logs",
  recovery: "docs/recovery.md",
  lostMajority: "docs/recovery.md (Most of the volumes are lost)",
};

export function wordsFor({ hosts }: Pick<EtcdSpec, "hosts">): Words {
  if (!hosts) return ON_KUBERNETES;
  return {
    ...volumeWords(true),
    pod: "host",
    overview: `systemctl status ${hosts.service}`,
    inspection: `systemctl status ${hosts.service}, journalctl -u ${hosts.service}`,
    recovery: "docs/hosts-recovery.md",
    lostMajority: "docs/hosts-recovery.md (Most members have lost their data)",
  };
}

/** For messages on a workload that is not there to tell its kind. */
export function workloadName({ spec }: { spec: EtcdSpec }): string {
  return `${spec.hosts ? "HostSet" : spec.workload.kind} ${spec.name}`;
}
