import type { EtcdSpec } from "../../config";
import { type VolumeWords, volumeWords } from "../plan";

/** What messages call the things that differ between Kubernetes and hosts. */
export interface Words extends VolumeWords {
  /** What runs a member. */
  pod: string;
  /** Commands that show which members run. */
  overview: string;
  /** Commands that show why one does not. */
  inspection: string;
  recovery: string;
  lostMajority: string;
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
