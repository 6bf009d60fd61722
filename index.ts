import { EtcdCluster, readStackConfig } from "pulumi-etcd";

const config = readStackConfig();
const cluster = new EtcdCluster("etcd", config);
const { endpoints, members, clientSecretName, caBundle, trustHoldsUntil, trust, conditions, lastOperation } = cluster;

// Pulumi warns of every stack output that is undefined.
export = {
  endpoints,
  ...(config.settings?.httpPort && { httpEndpoints: cluster.httpEndpoints }),
  members,
  ...(config.tls && { clientSecretName, caBundle, trustHoldsUntil }),
  ...(config.tls?.clients && { clientSecretNames: cluster.clientSecretNames }),
  trust,
  ...(config.backup && { lastBackup: cluster.lastBackup.apply((time) => time ?? null) }),
  conditions,
  lastOperation,
};
