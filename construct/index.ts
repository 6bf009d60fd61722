/** The entry point `pulumi-etcd/cdk8s`. */
export { EtcdCluster, type EtcdClusterProps } from "./etcd-cluster";
export type { ClusterWarning, MissingObject } from "./types";
