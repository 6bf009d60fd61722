# yaml-language-server: $schema=../config/schema.json
# Five members tolerate two failures, such as one failed member while another one restarts.
# The cluster has mTLS, users, backups and alerts, and needs cert-manager and the Prometheus Operator.
# Create its namespace, the password of root and the credentials of the bucket first:
#   kubectl create namespace etcd-production
#   kubectl -n etcd-production create secret generic etcd-root --type=kubernetes.io/basic-auth \
#     --from-literal=username=root --from-literal=password="$(openssl rand -hex 24)"
#   kubectl -n etcd-production create secret generic s3-credentials \
#     --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
config:
  etcd:name: etcd
  etcd:namespace: etcd-production
  etcd:createNamespace: false
  etcd:replicas: 5
  # A new cluster gets the package's default version of etcd, and a running one keeps its own.
  # Set this to upgrade, which restarts the members.
  # etcd:version: 3.7.5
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
    # A volume keeps its member in the zone where it first ran. Here that is a requirement and not only
    # a preference, so remove it if your nodes have no zones.
    topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        maxSkew: 1
        whenUnsatisfiable: DoNotSchedule
        # A zone that is down does not keep a replaced member from starting in another one.
        nodeTaintsPolicy: Honor
  etcd:service:
    # Restarts do not wait for DNS caches. Remove this if your network masquerades connections to Services.
    stablePeers: true
  etcd:networkPolicy:
    # Pods of this namespace may use etcd, and those of Prometheus may read its metrics.
    clients:
      - podSelector: {}
    metrics:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: monitoring
  etcd:monitoring:
    # Add the labels by which your Prometheus selects these objects.
    podMonitor: {}
    rules: {}
  etcd:settings:
    quota: 4Gi
    # Only for clients that use gRPC, or that retry on a new connection: this port answers HTTP with 503
    # for up to 7 s while a member stops. In return, gRPC on port 2379 takes less CPU.
    # For other HTTP clients, such as Patroni before 4.0.6, remove the key before the first update.
    # On a running cluster, that closes the port, so follow docs/http-port.md.
    httpPort: 2383
    # A member does not start without room for a second copy of its database, so keep storage.size
    # well above twice the quota.
    defragmentAtStart: 500Mi
    # Members whose data differs from that of the others are found when they start, and after each compaction.
    corruptionCheck:
      # If all five members start at once, this check delays them by up to a minute.
      initial: true
      compactHashInterval: 1m
  etcd:maintenance:
    # The scheduled update returns free space to the volumes, and ends the alarm NOSPACE.
    defragmentAbove:
      freePercent: 50
  etcd:tls:
    # A CA for this cluster alone: with a shared issuer, every certificate of that issuer could read the data.
    issuer: {}
    # A certificate for each application, in the Secret etcd-client-orders-cert.
    clients:
      - name: orders
        # Most clients read their certificate once, so updates restart this workload when it gets a new one.
        restart: [deployment/orders]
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
    # Every night at 3:00 UTC, and before a change of TLS or of the version.
    schedule: "0 3 * * *"
    before: true
    # Every snapshot stays until you set this, or give the bucket a lifecycle rule. It needs s3:DeleteObject.
    # retention:
    #   age: 720h
    # Snapshots in a bucket also survive the loss of the Kubernetes cluster.
    s3:
      bucket: etcd-backups
      region: eu-central-1
      secretName: s3-credentials
