export { isAbsent } from "./absence";
export { KubeError } from "./error";
export { KubeAdapter } from "./kube";
export { activeCluster, type ClusterAccess, loadKubeConfig } from "./kubeconfig";
export { PodForward } from "./port-forward";
export { WorkloadEvents } from "./workload-events";
