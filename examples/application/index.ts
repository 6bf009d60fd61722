import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "pulumi-etcd";

// Deleting the namespace would delete the volumes in it.
const namespace = new k8s.core.v1.Namespace("orders", {}, { retainOnDelete: true }).metadata.name;

const etcd = new EtcdCluster("orders", {
  namespace,
  replicas: 3,
  tls: { issuer: {}, clients: [{ name: "orders" }] },
});

// One volume for all files, so that they change together. Without TLS there are none.
const sources = pulumi.all([etcd.trustBundleName, etcd.clientSecretNames]).apply(([configMap, { orders: secret }]) => {
  const files = (...names: string[]) => names.map((name) => ({ key: name, path: name }));
  return [
    ...(configMap ? [{ configMap: { name: configMap, items: files("ca.crt") } }] : []),
    ...(secret ? [{ secret: { name: secret, items: files("tls.crt", "tls.key") } }] : []),
  ];
});
const credentials = "/etc/orders/etcd";
const labels = { app: "orders" };

new k8s.apps.v1.Deployment("orders", {
  metadata: { namespace },
  spec: {
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: {
        containers: [
          {
            name: "orders",
            image: new pulumi.Config().require("image"),
            env: [
              { name: "ETCD_ENDPOINTS", value: etcd.endpoints.apply((urls) => urls.join(",")) },
              { name: "ETCD_CREDENTIALS", value: credentials },
            ],
            volumeMounts: [{ name: "etcd", mountPath: credentials, readOnly: true }],
          },
        ],
        volumes: [{ name: "etcd", projected: { sources } }],
      },
    },
  },
});

export const { endpoints } = etcd;
