import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, hostSans } from "pulumi-etcd";

const etcd = new EtcdCluster("db", {
  name: "db",
  namespace: "data",
  replicas: 3,
  service: { stableEndpoints: true },
  tls: { issuerRef: { kind: "Issuer", name: "ca-a" } },
});

const locks = new EtcdCluster("locks", {
  namespace: "shop",
  replicas: 5,
  service: { perMember: true, stableEndpoints: pulumi.output(true) },
  rollout: { skipChecks: ["nodes"] },
  tls: { issuer: {}, clients: [{ name: "scheduler", restart: ["statefulset/scheduler"] }] },
  auth: { secretName: "root", enabled: true, users: [{ name: "scheduler", permissions: [{ prefix: "/locks/" }] }] },
  backup: { schedule: "0 3 * * *" },
});

const hosts = [{ name: "controller-0", address: "127.0.35.9" }];
const machines = new EtcdHosts("machines", { hosts, tls: { ca: {} } });

export const peerUrls: pulumi.Output<string[]> = etcd.members.apply((all) => all.flatMap((each) => each.peerUrls));
export const { endpoints, clientSecretNames, lastBackup } = locks;
export const { installScripts } = machines;
export const names = hostSans(hosts).dnsNames;
