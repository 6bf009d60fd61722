import { EtcdCluster } from "pulumi-etcd";

const etcd = new EtcdCluster("orders", {
  namespace: "shop",
  replicas: 3,
  tls: { issuer: {}, clients: [{ name: "checkout" }] },
});

export const { endpoints, clientSecretNames, trustBundleName } = etcd;
