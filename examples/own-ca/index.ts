import { EtcdCluster } from "pulumi-etcd";

const etcd = new EtcdCluster("orders", {
  namespace: "orders",
  replicas: 3,
  // `generation: 2` replaces the CA while the cluster runs. The keys are in the stack's state, encrypted.
  tls: { ca: { generation: 1 } },
});

export const { endpoints, clientSecretName, trustBundleName } = etcd;
