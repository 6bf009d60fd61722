import * as pulumi from "@pulumi/pulumi";
import { EtcdHosts } from "pulumi-etcd";

const config = new pulumi.Config();

const etcd = new EtcdHosts("kubernetes", {
  // With three machines: three hosts.
  hosts: [{ name: "controller", address: "10.240.0.10" }],
  // The kube-apiserver compacts the history itself.
  settings: { autoCompaction: { retention: 0 } },
  ssh: { user: "debian" },
  // Copied to the hosts, after its digest was checked.
  binary: { file: "./etcd", sha256: config.require("sha256") },
  tls: { ca: {} },
});

export const { caBundle } = etcd;

// For every kube-apiserver that runs on one of the hosts.
export const apiserverFlags = [
  pulumi.interpolate`--etcd-servers=${etcd.endpoints.apply((all) => all.join(","))}`,
  "--etcd-cafile=/etc/etcd/tls/ca/ca.crt",
  "--etcd-certfile=/etc/etcd/tls/client/tls.crt",
  "--etcd-keyfile=/etc/etcd/tls/client/tls.key",
];
