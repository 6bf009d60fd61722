import { EtcdCluster, readStackConfig } from "pulumi-etcd";

const config = readStackConfig();
const cluster = new EtcdCluster("etcd", config);
const { members, clientSecretName, caBundle, trustHoldsUntil, trust, conditions, lastOperation } = cluster;

// With a new scheme, Pulumi would print every URL twice, and push the plan off the screen.
const endpoints = cluster.operation.apply((kind) =>
  kind === "add" || kind === "remove" ? members.apply(() => cluster.endpoints) : cluster.endpoints,
);

// Pulumi warns of every stack output that is undefined.
export = {
  endpoints,
  members,
  ...(config.tls && { clientSecretName, caBundle, trustHoldsUntil }),
  ...(config.tls?.clients && { clientSecretNames: cluster.clientSecretNames }),
  trust,
  ...(config.backup && { lastBackup: cluster.lastBackup.apply((time) => time ?? null) }),
  conditions,
  lastOperation,
};
