import { EtcdCluster, EtcdHosts, hostSans } from "pulumi-etcd";

export const { trustHoldsUntil } = new EtcdCluster("db", {
  defaults: 1,
  name: "db",
  namespace: "data",
  replicas: 3,
  tls: { issuerRef: { kind: "Issuer", name: "ca-a" } },
});

const dns = [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "kube-system" } } }];

export const { endpoints, clientSecretNames } = new EtcdCluster("elections", {
  defaults: 2,
  namespace: "billing",
  service: { stablePeers: true },
  networkPolicy: { clients: [{ podSelector: {} }], egress: { dns } },
  tls: { issuer: { generation: 2 }, clients: [{ name: "invoices", restart: ["deployment/invoices"] }] },
  auth: { secretName: "root", enabled: true, users: [{ name: "invoices", permissions: [{ prefix: "/leader/" }] }] },
  backup: { schedule: "@daily", s3: { bucket: "snapshots", region: "eu-central-1", secretName: "s3" } },
});

const hosts = [{ name: "controller-0", address: "127.0.35.9" }];

export const { installScripts } = new EtcdHosts("machines", { hosts, tls: { ca: {} } });
export const names = hostSans(hosts).dnsNames;
