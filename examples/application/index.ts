import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "pulumi-etcd";

const config = new pulumi.Config();

// Go from each stage to the next with one `pulumi up`. While TLS is added or removed, the members serve both schemes.
const stage = config.get("tls", { allowedValues: ["off", "adding", "on", "removing"] }) ?? "on";
const alsoPlaintext = stage === "adding" || stage === "removing";
const usesTls = stage === "adding" || stage === "on";

// An image that reads its files only at its start needs a restart for new certificates.
const renewal = (config.getBoolean("reloads") ?? true) ? { reloads: true } : { restart: ["deployment/orders"] };
const issuer = { generation: config.getNumber("caGeneration") ?? 1 };

// Deleting the namespace would delete the volumes in it.
const namespace = new k8s.core.v1.Namespace("orders", {}, { retainOnDelete: true }).metadata.name;

const etcd = new EtcdCluster("orders", {
  defaults: 2,
  namespace,
  replicas: 3,
  tls: stage === "off" ? undefined : { issuer, clients: [{ name: "orders", ...renewal }], client: { alsoPlaintext } },
});

// Both schemes have the same port. Because the URLs are an output, the pods get them only after all members serve them.
const urls = etcd.endpoints.apply((all) => all.map((url) => (usesTls ? url : url.replace("https:", "http:"))));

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
  // `restart` needs a fixed name.
  metadata: { name: "orders", namespace },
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
              { name: "ETCD_ENDPOINTS", value: urls.apply((all) => all.join(",")) },
              { name: "ETCD_CREDENTIALS", value: credentials },
            ],
            ...(usesTls && { volumeMounts: [{ name: "etcd", mountPath: credentials, readOnly: true }] }),
          },
        ],
        ...(usesTls && { volumes: [{ name: "etcd", projected: { sources } }] }),
      },
    },
  },
});

export const { endpoints } = etcd;
