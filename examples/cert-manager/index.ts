import * as k8s from "@pulumi/kubernetes";
import { EtcdCluster } from "pulumi-etcd";

// Deleting the namespace would delete the volumes in it.
const namespace = new k8s.core.v1.Namespace("orders", {}, { retainOnDelete: true }).metadata.name;

const etcd = new EtcdCluster("orders", {
  namespace,
  replicas: 3,
  tls: { issuer: {}, clients: [{ name: "checkout" }] },
});

export const { endpoints, clientSecretNames, trustBundleName } = etcd;
