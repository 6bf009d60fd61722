import * as pulumi from "@pulumi/pulumi";
import {
  EtcdCluster,
  type EtcdClusterArgs,
  EtcdHosts,
  type EtcdHostsArgs,
  hostSans,
  readStackConfig,
} from "pulumi-etcd";

const etcd = new EtcdCluster("db", {
  name: "db",
  namespace: "data",
  replicas: 3,
  tls: { issuerRef: { kind: "Issuer", name: pulumi.output("ca-a") } },
  backup: { schedule: "0 3 * * *", retention: { count: 3 } },
});

class Cache extends EtcdCluster {
  constructor(args: EtcdClusterArgs) {
    super("cache", { ...args, name: "cache", namespace: "default" });
  }
}
const cache = new Cache(readStackConfig());
const clusters: EtcdCluster[] = [etcd, cache];

const args: EtcdHostsArgs = { hosts: [{ name: "controller-0", address: "127.0.35.9" }], adopt: false };
const machines: EtcdHosts = new EtcdHosts("machines", args);

// Clusters with different arguments have one type.
void ((): (typeof etcd)[] => [new EtcdCluster("other", { workload: "PetSet", tls: { ca: {} } })]);
void (() => [new EtcdCluster("one", { replicas: 1 })].push(new EtcdCluster("two", { name: "two" }), etcd));

export const { endpoints, members, clientSecretName, trustBundleName, conditions } = etcd;
export const isPlain = cache.clientSecretName.apply((name) => name === undefined);
export const services = clusters.map(({ serviceName }) => serviceName);
export const { installScripts, cloudInits } = machines;
export const names = hostSans(args.hosts).dnsNames;
