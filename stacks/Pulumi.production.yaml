# yaml-language-server: $schema=../config/schema.json
# Five members tolerate two failures, such as one failed member while another one restarts.
# The cluster has mTLS, users and backups. Create its namespace and the password of root first:
#   kubectl create namespace etcd-production
#   kubectl -n etcd-production create secret generic etcd-root --type=kubernetes.io/basic-auth \
#     --from-literal=username=root --from-literal=password="$(openssl rand -hex 24)"
config:
  etcd:name: etcd
  etcd:namespace: etcd-production
  etcd:createNamespace: false
  etcd:replicas: 5
  etcd:version: 3.7.3
  etcd:storage:
    size: 20Gi
    # Every write waits for the disk, so choose a StorageClass with SSDs.
    # class: fast-ssd
  etcd:resources:
    # No CPU limit: throttled members miss heartbeats, which leads to leader elections.
    requests:
      cpu: "2"
      memory: 4Gi
    limits:
      memory: 8Gi
  etcd:pod:
    # A volume keeps its member in the zone where it first ran. Remove this if your nodes have no zones.
    topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        maxSkew: 1
        whenUnsatisfiable: DoNotSchedule
        # A zone that is down does not keep a replaced member from starting in another one.
        nodeTaintsPolicy: Honor
  etcd:settings:
    quota: 4Gi
    autoCompaction:
      retention: 1h
    # Members whose data differs from that of the others are found when they start, and after each compaction.
    corruptionCheck:
      initial: true
      compactHashInterval: 1m
  etcd:tls:
    # A CA for this cluster alone: with a shared issuer, every certificate of that issuer could read the data.
    issuer: {}
    # A certificate for each application, in the Secret etcd-client-orders-cert.
    clients:
      - name: orders
    certificates:
      - alias: server
        subject:
          organizations: [Example]
        # Additional names that clients use for the cluster.
        dnsNames: [etcd.example.org]
  etcd:auth:
    secretName: etcd-root
    enabled: true
    users:
      # It needs no password: its certificate in tls.clients names it.
      - name: orders
        permissions:
          - prefix: /orders/
  etcd:backup:
    # Every night at 3:00 UTC, into a volume that keeps the last seven.
    schedule: "0 3 * * *"
    # Snapshots in a bucket also survive the loss of the Kubernetes cluster.
    # s3: {bucket: etcd-backups, region: eu-central-1, secretName: s3-credentials}
