import type * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, type EtcdHostsArgs, hostSans, type TrustBundleArgs } from "pulumi-etcd";

const etcd = new EtcdCluster("db", {
  name: "db",
  namespace: "data",
  replicas: 3,
  tls: { issuerRef: { kind: "Issuer", name: "ca-a" } },
  backup: { schedule: "0 3 * * *" },
});

const trustBundle: TrustBundleArgs = { labels: { team: "storage" } };

const orders = new EtcdCluster("orders", {
  namespace: "shop",
  replicas: 3,
  pod: { shutdownDelaySeconds: 5 },
  tls: {
    issuer: { generation: 2 },
    pauseCAChange: true,
    qualifiedNamesOnly: true,
    trustBundle,
    clients: [
      { name: "checkout", restart: ["deployment/checkout"], annotations: { owner: "payments" } },
      { name: "reports", reloads: true },
    ],
  },
});

const args: EtcdHostsArgs = { hosts: [{ name: "controller-0", address: "127.0.35.9" }], tls: { ca: {} } };
const machines = new EtcdHosts("machines", args);

export const operation: pulumi.Output<string> = etcd.operation;
export const { endpoints, lastOperation } = etcd;
export const { clientSecretNames, trustBundleName } = orders;
export const { installScripts } = machines;
export const names = hostSans(args.hosts).dnsNames;
