import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "pulumi-etcd";

const config = new pulumi.Config();

// Deleting this namespace would delete the volumes in it.
const databases = new k8s.core.v1.Namespace("databases", {}, { retainOnDelete: true }).metadata.name;
export const namespace = new k8s.core.v1.Namespace("shop").metadata.name;

const etcd = new EtcdCluster("orders", {
  namespace: databases,
  replicas: 3,
  tls: {
    issuer: { generation: config.getNumber("caGeneration") ?? 1 },
    // Set this together with a new generation, and remove it after that update.
    pauseCAChange: config.getBoolean("pause"),
    clients: [{ name: "orders" }],
  },
});
const client = etcd.client("orders");

// Pulumi gives this Secret a new name whenever a file changes, and that restarts the application.
const copy = new k8s.core.v1.Secret("orders-etcd", { metadata: { namespace }, data: client.secretData() });
const labels = { app: "orders" };

new k8s.apps.v1.Deployment("orders", {
  metadata: { namespace },
  spec: {
    // The old pod goes on until the new one has had time to connect.
    minReadySeconds: 5,
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: {
        containers: [
          {
            name: "orders",
            image: config.require("image"),
            env: [
              { name: "ETCD_ENDPOINTS", value: client.endpoints.apply((all) => all.join(",")) },
              { name: "ETCD_CREDENTIALS", value: client.volumeMount.mountPath },
            ],
            volumeMounts: [client.volumeMount],
          },
        ],
        volumes: [{ name: client.volumeMount.name, secret: { secretName: copy.metadata.name } }],
      },
    },
  },
});

export const { endpoints } = etcd;
