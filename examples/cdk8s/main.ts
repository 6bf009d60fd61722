import { App, Chart, JsonPatch } from "cdk8s";
import { EtcdCluster } from "pulumi-etcd/cdk8s";

const app = new App();
const chart = new Chart(app, "orders");

const etcd = new EtcdCluster(chart, "etcd", {
  // Commit this file. Changed props reach the cluster when you run pulumi-etcd-update.
  lock: "etcd.lock.json",
  namespace: "orders",
  version: "3.7.5",
  replicas: 3,
  tls: { issuer: {}, clients: [{ name: "checkout" }] },
  // Only for the first apply: it creates the lock file, and lets members without data form the cluster.
  new: process.env.NEW_CLUSTER === "true",
});

// The objects are ordinary ApiObjects.
etcd.workload.addJsonPatch(JsonPatch.add("/metadata/labels/team", "orders"));

app.synth();
