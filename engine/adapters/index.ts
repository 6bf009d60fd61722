import type * as hosts from "./hosts";

export { EtcdAdapter, EtcdError, nodeTls } from "./etcd";
export {
  activeCluster,
  type ClusterAccess,
  isAbsent,
  KubeAdapter,
  KubeError,
  loadKubeConfig,
  PodForward,
  WorkloadEvents,
} from "./kubernetes";
export { Memory } from "./memory";
export { SystemClock } from "./system-clock";

/** A cluster on Kubernetes does not load the SSH library. */
export const openHosts: typeof hosts.openHosts = (...args) => (require("./hosts") as typeof hosts).openHosts(...args);
