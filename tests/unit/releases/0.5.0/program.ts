import { EtcdCluster, EtcdHosts, hostSans } from "pulumi-etcd";

export const { trustHoldsUntil } = new EtcdCluster("db", {
  name: "db",
  namespace: "data",
  replicas: 3,
  tls: { issuerRef: { kind: "Issuer", name: "ca-a" } },
});

const routes = new EtcdCluster(
  "routes",
  {
    defaults: 2,
    namespace: "gateway",
    commonMetadata: { labels: { team: "edge" } },
    pod: { liveness: "leader", spec: { dnsConfig: { options: [{ name: "ndots", value: "2" }] } } },
    settings: { httpPort: 2382, defragmentAtStart: "100Mi" },
    rollout: { skipChecks: ["quota"] },
    tls: { issuer: {}, clients: [{ name: "proxy" }] },
  },
  { protect: true },
);

const proxy = routes.client("proxy");

export const { httpEndpoints } = routes;
export const { endpoints, volume, volumeMount } = proxy;
export const files = proxy.files();
export const secretData = proxy.secretData();

const hosts = [{ name: "controller-0", address: "127.0.35.9" }];

export const { installScripts } = new EtcdHosts("machines", { hosts, settings: { httpPort: 2382 }, tls: { ca: {} } });
export const names = hostSans(hosts).dnsNames;
