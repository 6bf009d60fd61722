import { EtcdHosts } from "pulumi-etcd";

const etcd = new EtcdHosts("etcd", {
  adopt: true,
  hosts: [
    { name: "node1", address: "10.240.0.10" },
    { name: "node2", address: "10.240.0.11" },
    { name: "node3", address: "10.240.0.12" },
  ],
  ssh: { user: "debian" },
});

export const { endpoints } = etcd;
