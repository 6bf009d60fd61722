import { Config } from "@pulumi/pulumi";
import { EtcdCluster, readStackConfig } from "pulumi-etcd";

const isShort = new Config("outputs").getBoolean("short");
const config = readStackConfig();
const cluster = new EtcdCluster("etcd", config);
const { endpoints, members, clientSecretName, caBundle, trustHoldsUntil, trust, conditions, lastOperation } = cluster;

// Pulumi warns about every stack output that is undefined.
const details = { members, ...(config.tls && { caBundle }), trust, conditions, lastOperation };

export = {
  endpoints,
  ...(config.settings?.httpPort && { httpEndpoints: cluster.httpEndpoints }),
  ...(config.tls && { clientSecretName, trustHoldsUntil }),
  ...(config.tls?.clients && { clientSecretNames: cluster.clientSecretNames }),
  ...(config.backup && { lastBackup: cluster.lastBackup.apply((time) => time ?? null) }),
  // An update does not print an output whose name begins with two underscores.
  ...(isShort ? { __details: details } : details),
};
