export type * from "./args";
export { EtcdCluster } from "./etcd-cluster";
export { EtcdHost, type EtcdHostArgs } from "./etcd-host";
export { EtcdHosts, type EtcdHostsArgs, type HostCertificate } from "./etcd-hosts";
export { hostSans } from "./host-sans";
export type * from "./hosts-args";
export type * from "./outputs";
export { readStackConfig } from "./stack-config";
