import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "pulumi-etcd";

const config = new pulumi.Config();

// Go from each stage to the next with one `pulumi up`. While TLS is added or removed, the members serve both schemes.
const stage = config.get("tls", { allowedValues: ["off", "adding", "on", "removing"] }) ?? "on";
const alsoPlaintext = stage === "adding" || stage === "removing";

// An image that reads its files only at its start needs a restart for new certificates.
const renewal = (config.getBoolean("reloads") ?? true) ? { reloads: true } : { restart: ["deployment/orders"] };
const issuer = { generation: config.getNumber("caGeneration") ?? 1 };

// Deleting the namespace would delete the volumes in it.
const namespace = new k8s.core.v1.Namespace("orders", {}, { retainOnDelete: true }).metadata.name;

const etcd = new EtcdCluster("orders", {
  namespace,
  replicas: 3,
  tls: stage === "off" ? undefined : { issuer, clients: [{ name: "orders", ...renewal }], client: { alsoPlaintext } },
});

// The pods get these only after all members serve them.
const client = etcd.client("orders", { plaintext: stage === "removing" });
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
              { name: "ETCD_ENDPOINTS", value: client.endpoints.apply((all) => all.join(",")) },
              { name: "ETCD_CREDENTIALS", value: client.volumeMount.mountPath },
            ],
            volumeMounts: [client.volumeMount],
          },
        ],
        volumes: [client.volume],
      },
    },
  },
});

export const { endpoints } = etcd;
