import type { RuleAndFix } from "../problems";
import { keyName } from "../terms";

const hasKey = (key: string): RuleAndFix => ({
  rule: "has a dedicated key",
  fix: `Set ${keyName("pod")}.${key} instead`,
});
const breaks = (why: string, fix = "Remove it"): RuleAndFix => ({ rule: `cannot be set, because ${why}`, fix });

const SAME_NAME = [
  "affinity",
  "automountServiceAccountToken",
  "imagePullSecrets",
  "initContainers",
  "nodeSelector",
  "priorityClassName",
  "securityContext",
  "serviceAccountName",
  "tolerations",
  "topologySpreadConstraints",
  "volumes",
];

const OF_IDENTITY = breaks("each member needs its own name, which the workload's controller gives it");
const ofClass = (): RuleAndFix =>
  breaks("Kubernetes takes it from the PriorityClass", `Set ${keyName("pod.priorityClassName")} instead`);

/** The fields of Kubernetes' PodSpec that `pod.spec` refuses. */
export function reservedPodFields(): Record<string, RuleAndFix> {
  return {
    ...Object.fromEntries(SAME_NAME.map((name) => [name, hasKey(name)])),
    containers: hasKey("sidecars"),
    serviceAccount: hasKey("serviceAccountName"),
    hostname: OF_IDENTITY,
    hostnameOverride: OF_IDENTITY,
    subdomain: OF_IDENTITY,
    priority: ofClass(),
    preemptionPolicy: ofClass(),
    overhead: breaks(
      "Kubernetes takes it from the RuntimeClass",
      `Set ${keyName("pod.spec.runtimeClassName")} instead`,
    ),
    nodeName: breaks(
      "all members would run on that node, wherever their volumes are",
      `Set ${keyName("pod.nodeSelector")} instead`,
    ),
    restartPolicy: breaks("a member must always be restarted"),
    activeDeadlineSeconds: breaks("members must run without a time limit"),
    ephemeralContainers: breaks(
      "Kubernetes allows them only in a running pod",
      `Set ${keyName("pod.sidecars")} instead`,
    ),
    schedulingGates: breaks("a restarted member would stay Pending until somebody removes them"),
    enableServiceLinks: breaks("etcd would read the variables of a Service as its flags"),
    terminationGracePeriodSeconds: breaks(
      "pulumi-etcd sets it to the time that a member needs to stop",
      `To let a member serve longer before it stops, set ${keyName("pod.shutdownDelaySeconds")}`,
    ),
  };
}
