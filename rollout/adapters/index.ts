export { EtcdAdapter, type EtcdAdapterOptions, EtcdError } from "./etcd";
export { openHosts } from "./hosts";
export type { ApiClientOptions } from "./kubernetes";
export {
  type ClusterAccess,
  KubeAdapter,
  KubeError,
  type KubeErrorReason,
  loadKubeConfig,
  PodForward,
  WorkloadEvents,
} from "./kubernetes";
export { Memory } from "./memory";
export { SystemClock } from "./system-clock";
export { DirectTransport, type Transport, TransportError } from "./transport";
