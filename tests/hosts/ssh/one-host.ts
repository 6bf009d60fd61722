import type { HostsSpec } from "../../../config/types";

export const place = { name: "etcd-0", address: "10.0.0.1", listenAddress: "10.0.0.1" };

export const hosts: HostsSpec = {
  members: [place],
  binary: "/usr/local/bin/etcd",
  dataDir: "/var/lib/etcd",
  configDir: "/etc/etcd",
  service: "etcd",
  user: "etcd",
};
