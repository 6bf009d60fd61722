import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, EtcdIssuer, hostSans, readStackConfig, type TlsArgs } from "pulumi-etcd";

export const { trustHoldsUntil } = new EtcdCluster("db", {
  name: "db",
  namespace: "data",
  replicas: 3,
  tls: { issuerRef: { kind: "Issuer", name: "ca-a" } },
});

export const config = readStackConfig({ ignore: ["region"] });

const namespace = new k8s.core.v1.Namespace("shop", { metadata: { name: "shop" } }, { retainOnDelete: true }).metadata
  .name;
const prometheus = { labels: { release: "prometheus" } };

const orders: EtcdCluster<{ tls: TlsArgs }> = new EtcdCluster("orders", {
  defaults: 2,
  namespace,
  replicas: 3,
  storage: { size: "20Gi" },
  settings: { quota: "4Gi" },
  service: { stablePeers: true },
  tls: { issuer: { generation: 1 }, clients: [{ name: "orders", restart: ["deployment/orders"] }] },
  auth: { secretName: "etcd-root", enabled: true, users: [{ name: "orders", permissions: [{ prefix: "orders/" }] }] },
  backup: {
    schedule: "0 3 * * *",
    retention: { age: "720h" },
    s3: { bucket: "etcd-backups", region: "eu-central-1", secretName: "s3-credentials" },
  },
  monitoring: { podMonitor: prometheus, rules: prometheus },
  maintenance: { defragmentAbove: { freePercent: 50 } },
});

const client = orders.client("orders");
new k8s.core.v1.Secret("orders-etcd", { metadata: { namespace: "checkout" }, data: client.secretData() });

export const { volume, volumeMount } = client;
export const { caBundle, clientSecretNames, trustBundleName, lastOperation } = orders;

const { issuerRef } = new EtcdIssuer("shop", { namespace });
const tls = { issuerRef, client: { allowedNames: [] } };
new EtcdCluster("sessions", { defaults: 2, name: "sessions", namespace, replicas: 3, tls });

const hosts = [{ name: "controller-0", address: "192.0.2.9" }];

const machines = new EtcdHosts("machines", {
  defaults: 2,
  hosts,
  ssh: { user: "debian" },
  rootPassword: pulumi.secret("only-for-this-test"),
  tls: { ca: {}, clients: [{ name: "patroni", commonName: "patroni" }] },
});

export const files = machines.client("patroni").files();
export const names = hostSans(hosts).dnsNames;

export const { endpoints } = new EtcdHosts("adopted", {
  defaults: 2,
  name: "adopted",
  hosts: [{ name: "node1", address: "192.0.2.10", clientAddress: "198.51.100.10", clientListenAddresses: ["0.0.0.0"] }],
  adopt: true,
  acceptChanges: ["listen-metrics-urls"],
});
