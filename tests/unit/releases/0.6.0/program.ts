import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, hostSans, readStackConfig, type StackConfigOptions } from "pulumi-etcd";

export const { trustHoldsUntil } = new EtcdCluster("db", {
  name: "db",
  namespace: "data",
  replicas: 3,
  rollout: { skipChecks: ["diskSpace"] },
  tls: { issuerRef: { kind: "Issuer", name: "ca-a" } },
});

const options: StackConfigOptions = { ignore: ["region"] };

export const config = readStackConfig(options);

const hosts = [{ name: "controller-0", address: "192.0.2.9" }];

const machines = new EtcdHosts("machines", {
  defaults: 2,
  hosts,
  rootPassword: pulumi.secret("only-for-this-test"),
  tls: {
    ca: {},
    client: { auth: "verify", plaintextOnLoopback: true },
    clients: [{ name: "patroni", commonName: "patroni" }],
  },
});

const patroni = machines.client("patroni");

export const { endpoints } = patroni;
export const files = patroni.files();
export const secretData = patroni.secretData();
export const names = hostSans(hosts).dnsNames;
