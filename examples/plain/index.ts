import { EtcdCluster } from "pulumi-etcd";

const etcd = new EtcdCluster("orders", {
  defaults: 2,
  namespace: "orders",
  replicas: 3,
});

export const { endpoints } = etcd;
