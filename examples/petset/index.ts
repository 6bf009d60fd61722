import * as k8s from "@pulumi/kubernetes";
import { EtcdCluster } from "pulumi-etcd";

// Deleting the namespace would delete the volumes in it.
const namespace = new k8s.core.v1.Namespace("orders", {}, { retainOnDelete: true }).metadata.name;

// The Kubernetes cluster needs KubeDB's PetSet operator, and cert-manager.
const etcd = new EtcdCluster("orders", {
  namespace,
  replicas: 3,
  workload: { kind: "PetSet", podPlacementPolicy: "default" },
  tls: { issuer: {} },
});

export const { endpoints, workloadName } = etcd;
