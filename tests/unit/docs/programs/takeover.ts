import { readFileSync } from "node:fs";
import { EtcdHosts } from "pulumi-etcd";

const file = (name: string) => readFileSync(`pki/${name}`, "utf8");

const etcd = new EtcdHosts("etcd", {
  defaults: 2, // keeps an hour of history; omit it if a kube-apiserver compacts
  adopt: true,
  version: "3.6.17", // what `etcd --version` prints on the hosts
  hosts: [
    // --name, and the host in --initial-advertise-peer-urls
    { name: "controller-0", address: "10.240.0.10" },
    { name: "controller-1", address: "10.240.0.11" },
    { name: "controller-2", address: "10.240.0.12" },
  ],
  ssh: { user: "debian" },
  // Without TLS, leave out these three.
  tls: {},
  ca: file("ca.pem"),
  certificates: { server: { certificate: file("etcd.pem"), key: file("etcd-key.pem") } },
});

export const { endpoints } = etcd;
