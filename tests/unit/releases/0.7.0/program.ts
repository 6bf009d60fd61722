import { EtcdCluster, EtcdHosts, hostSans } from "pulumi-etcd";

export const { trustHoldsUntil } = new EtcdCluster("db", {
  name: "db",
  namespace: "data",
  replicas: 3,
  tls: { issuerRef: { kind: "Issuer", name: "ca-a" } },
});

const hosts = [
  { name: "controller-0", address: "192.0.2.9", clientAddress: "198.51.100.9", clientListenAddresses: ["0.0.0.0"] },
];

export const { endpoints } = new EtcdHosts("machines", {
  defaults: 2,
  hosts,
  adopt: true,
  acceptChanges: ["listen-metrics-urls"],
  tls: { ca: {} },
});

export const names = hostSans(hosts).dnsNames;
