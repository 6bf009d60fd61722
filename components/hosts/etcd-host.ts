import type * as pulumi from "@pulumi/pulumi";
import { EtcdHosts, type EtcdHostsArgs } from "./etcd-hosts";

/** @deprecated Use `EtcdHostsArgs`, whose keys the compiler checks. */
export interface EtcdHostArgs extends Pick<EtcdHostsArgs, "certificates" | "ca"> {
  [key: string]: unknown;
}

/** @deprecated Use `EtcdHosts`. It declares the same resources. */
export class EtcdHost extends EtcdHosts {
  constructor(name: string, args: EtcdHostArgs | EtcdHostsArgs, opts?: pulumi.ComponentResourceOptions) {
    super(name, args as EtcdHostsArgs, opts);
  }
}
