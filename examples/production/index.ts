import * as k8s from "@pulumi/kubernetes";
import { EtcdCluster } from "pulumi-etcd";

// The labels by which your Prometheus selects PodMonitors and rules.
const prometheus = { labels: { release: "prometheus" } };
const topologyKey = "topology.kubernetes.io/zone";

const etcd = new EtcdCluster("orders", {
  namespace: "orders",
  createNamespace: false,
  replicas: 3,
  storage: { size: "20Gi" },
  settings: { quota: "4Gi" },
  resources: { requests: { cpu: "2", memory: "4Gi" }, limits: { memory: "8Gi" } },
  pod: {
    topologySpreadConstraints: [
      { topologyKey, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", nodeTaintsPolicy: "Honor" },
    ],
  },
  service: { stablePeers: true },
  tls: {
    issuer: { generation: 1 }, // Increment this to rotate the CA.
    clients: [{ name: "orders", restart: ["deployment/orders"] }],
  },
  auth: {
    secretName: "etcd-root",
    enabled: true,
    // This user needs no password, because the certificate of the same name identifies it.
    users: [{ name: "orders", permissions: [{ prefix: "orders/" }] }],
  },
  networkPolicy: {
    metrics: [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "monitoring" } } }],
  },
  backup: {
    schedule: "0 3 * * *",
    before: true,
    retention: { age: "720h" },
    s3: { bucket: "etcd-backups", region: "eu-central-1", secretName: "s3-credentials" },
  },
  monitoring: { podMonitor: prometheus, rules: prometheus },
  maintenance: { defragmentAbove: { freePercent: 50 } },
});

// The volume has ca.crt, tls.crt and tls.key. The Deployment waits until its user exists.
const { endpoints, volume, volumeMount } = etcd.client("orders");
const env = [
  { name: "ETCD_ENDPOINTS", value: endpoints.apply((all) => all.join(",")) },
  { name: "ETCD_CREDENTIALS", value: volumeMount.mountPath },
];
const container = { name: "orders", image: "registry.example.org/orders", env, volumeMounts: [volumeMount] };
const labels = { app: "orders" };

new k8s.apps.v1.Deployment("orders", {
  metadata: { name: "orders", namespace: etcd.namespace }, // `restart` needs a fixed name.
  spec: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [container], volumes: [volume] } },
  },
});

export const { caBundle, trustHoldsUntil } = etcd;
