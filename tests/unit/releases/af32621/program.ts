import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHost, type EtcdHostArgs, type LastOperation, readStackConfig } from "pulumi-etcd";
import { hostSans, parseSpec } from "pulumi-etcd/config";
import { renderServices } from "pulumi-etcd/manifests";

const etcd = new EtcdCluster("db", {
  name: "db",
  namespace: "data",
  replicas: 3,
  tls: { issuerRef: { kind: "Issuer", name: "ca-a" } },
});

new k8s.core.v1.ConfigMap("client", {
  data: { secret: etcd.clientSecretName, ca: etcd.caBundle.apply((pem) => pem.trim()) },
});

const untyped: Record<string, unknown> = { ...readStackConfig(), name: "cache", namespace: "default", replicas: "1" };
const clusters: EtcdCluster[] = [etcd, new EtcdCluster("cache", untyped)];

const hosts = [{ name: "controller-0", address: "127.0.35.9", listenAddress: "0.0.0.0" }];
const args: EtcdHostArgs = {};
args.hosts = hosts;
const machines: EtcdHost = new EtcdHost("machines", args);

export const { endpoints, members, clientSecretName, conditions } = etcd;
export const operations: pulumi.Output<LastOperation>[] = clusters.map(({ lastOperation }) => lastOperation);
export const { installScripts, cloudInits } = machines;
export const names = hostSans({ members: hosts }).dnsNames;
export const services = renderServices(parseSpec(untyped).spec).map(({ metadata }) => metadata.name);
