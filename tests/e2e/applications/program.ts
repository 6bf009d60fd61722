import { etcd3Image } from "../harness/applications/example";
import { small } from "../harness/program/small";

/** The workloads of the program, in the order of `restart`. Each has one pod on the local cluster. */
export const WORKLOADS = { storefront: "deployment", ledger: "statefulset", agent: "daemonset" };

export const RESTART: string[] = Object.entries(WORKLOADS).map(([name, kind]) => `${kind}/${name}`);

/** A program with one member, users, and client.ts in each kind of workload. New pods get the variables of the ConfigMap of their name. */
export function program(namespace: string): string {
  return `
const k8s = require("@pulumi/kubernetes");
const pulumi = require("@pulumi/pulumi");
const { EtcdCluster } = require("pulumi-etcd");

const config = new pulumi.Config();
const namespace = "${namespace}";
const etcd = new EtcdCluster("shop", {
  namespace, createNamespace: false, ${small()}
  ...(config.get("stepTimeout") && { rollout: { stepTimeout: config.get("stepTimeout") } }),
  tls: {
    issuer: { generation: config.getNumber("generation") ?? 1 },
    clients: [{ name: "orders", restart: ${JSON.stringify(RESTART)} }],
  },
  auth: { enabled: true, secretName: "root", users: [{ name: "orders", permissions: [{ prefix: "orders/" }] }] },
});

const files = (...names) => names.map((name) => ({ key: name, path: name }));
const sources = [
  { configMap: { name: etcd.trustBundleName, items: files("ca.crt") } },
  { secret: { name: etcd.clientSecretNames.orders, items: files("tls.crt", "tls.key") } },
];

function declare(Kind, name, further) {
  const container = {
    name,
    image: "${etcd3Image()}",
    env: [
      { name: "ETCD_ENDPOINTS", value: etcd.endpoints.apply(String) },
      { name: "ETCD_CREDENTIALS", value: "/etcd" },
      { name: "PREFIX", value: "orders/" + name + "/" },
    ],
    envFrom: [{ configMapRef: { name, optional: true } }],
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
    volumeMounts: [{ name: "etcd", mountPath: "/etcd" }],
  };
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [container], volumes: [{ name: "etcd", projected: { sources } }] } };
  new Kind(name, { metadata: { name, namespace }, spec: { selector: { matchLabels: labels }, template, ...further } });
}

declare(k8s.apps.v1.Deployment, "storefront");
declare(k8s.apps.v1.StatefulSet, "ledger", { serviceName: "ledger" });
declare(k8s.apps.v1.DaemonSet, "agent");

`;
}
