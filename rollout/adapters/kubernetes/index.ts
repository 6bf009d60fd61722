export { isAbsent } from "./absence";
export type { ApiClientOptions } from "./api-client";
export { KubeError, type KubeErrorReason } from "./error";
export { KubeAdapter } from "./kube";
export { activeCluster, type ClusterAccess, loadKubeConfig } from "./kubeconfig";
export { PodForward } from "./port-forward";
export { WorkloadEvents } from "./workload-events";
