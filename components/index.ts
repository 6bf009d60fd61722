import * as pulumi from "@pulumi/pulumi";
import { watchNamespaces } from "./options/declared-namespaces";
import { refuseOldSdks } from "./options/old-sdk";

export type * from "./arguments/args";
export type * from "./arguments/hosts-args";
export type * from "./arguments/issuer-args";
export { readStackConfig, type StackConfigOptions } from "./arguments/stack-config";
export type * from "./certificates/client-types";
export { EtcdCluster } from "./cluster/etcd-cluster";
export type { EtcdHostsClient } from "./hosts/clients";
export { EtcdHosts, type EtcdHostsArgs, type HostCertificate } from "./hosts/etcd-hosts";
export { hostSans } from "./hosts/host-sans";
export { EtcdIssuer } from "./issuer/etcd-issuer";
export type * from "./state/outputs";

// An inline program loads the package before its run, so each component checks as well.
if (pulumi.runtime.getStackResource()) refuseOldSdks();
watchNamespaces();
