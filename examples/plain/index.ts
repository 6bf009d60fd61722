import { EtcdCluster } from "pulumi-etcd";

const etcd = new EtcdCluster("orders", {
  namespace: "orders",
  replicas: 3,
});

export const { endpoints } = etcd;
