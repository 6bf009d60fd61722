import { EtcdHosts } from "pulumi-etcd";

const etcd = new EtcdHosts("etcd", {
  hosts: [
    { name: "etcd-0", address: "10.240.0.10" },
    { name: "etcd-1", address: "10.240.0.11" },
    { name: "etcd-2", address: "10.240.0.12" },
  ],
  ssh: { user: "debian" },
  tls: { ca: {} },
});

export const { endpoints } = etcd;
