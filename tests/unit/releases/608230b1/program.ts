import type * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, type EtcdHostsArgs, EtcdIssuer, type EtcdIssuerArgs, hostSans } from "pulumi-etcd";

const etcd = new EtcdCluster("db", {
  name: "db",
  namespace: "data",
  replicas: 3,
  tls: { issuerRef: { kind: "Issuer", name: "ca-a" } },
  backup: { schedule: "0 3 * * *" },
  jobs: { labels: { team: "storage" } },
});

const shared: EtcdIssuerArgs = { namespace: "shop", generation: 2 };
const { issuerRef } = new EtcdIssuer("shared", shared);

const orders = new EtcdCluster("orders", {
  namespace: "shop",
  replicas: 3,
  pod: { liveness: "process" },
  tls: { issuerRef, clients: [{ name: "checkout" }], peer: { membersOnly: true } },
  auth: { secretName: "root", enabled: true, jwt: { secretName: "jwt", key: "key.pem" } },
});

const sessions = new EtcdCluster("sessions", { namespace: "sessions", tls: { issuer: {} } });

const args: EtcdHostsArgs = { hosts: [{ name: "controller-0", address: "127.0.35.9" }], protect: true, rollCall: true };
const machines = new EtcdHosts("machines", args);

// With `tls`, these outputs are never undefined.
export const mounts: pulumi.Output<string>[] = [sessions.clientSecretName, sessions.trustBundleName, sessions.caBundle];
export const { endpoints, lastBackup, trustHoldsUntil, lastOperation } = etcd;
export const { clientSecretNames } = orders;
export const { installScripts } = machines;
export const names = hostSans(args.hosts).dnsNames;
