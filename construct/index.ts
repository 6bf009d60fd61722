/** The `pulumi-etcd/cdk8s` entry point. */
export { EtcdCluster, type EtcdClusterProps } from "./etcd-cluster";
export type { ClusterWarning, MissingObject } from "./types";
