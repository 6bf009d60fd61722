# yaml-language-server: $schema=../config/schema.json
# Three members with mTLS that a PetSet runs. The Kubernetes cluster needs KubeDB's PetSet operator, and cert-manager.
config:
  etcd:name: etcd
  etcd:namespace: etcd-petset
  etcd:replicas: 3
  etcd:version: 3.7.5
  etcd:workload:
    kind: PetSet
    podPlacementPolicy: default
  etcd:tls:
    issuer: {}
