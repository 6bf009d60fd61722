# yaml-language-server: $schema=../config/schema.json
# For development: one small member without TLS. The cluster is unavailable while its only member restarts.
config:
  etcd:name: etcd
  etcd:namespace: etcd-dev
  etcd:replicas: 1
  etcd:storage:
    size: 1Gi
