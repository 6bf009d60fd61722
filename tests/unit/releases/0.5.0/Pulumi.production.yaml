config:
  etcd:defaults: 2
  etcd:name: etcd
  etcd:namespace: etcd-production
  etcd:createNamespace: false
  etcd:replicas: 5
  etcd:version: 3.7.3
  etcd:storage:
    size: 20Gi
  etcd:resources:
    requests:
      cpu: "2"
      memory: 4Gi
    limits:
      memory: 8Gi
  etcd:pod:
    topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        maxSkew: 1
        whenUnsatisfiable: DoNotSchedule
        nodeTaintsPolicy: Honor
  etcd:service:
    stablePeers: true
  etcd:networkPolicy:
    clients:
      - podSelector: {}
    metrics:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: monitoring
  etcd:monitoring:
    podMonitor: {}
    rules: {}
  etcd:settings:
    quota: 4Gi
    httpPort: 2383
    defragmentAtStart: 500Mi
    corruptionCheck:
      initial: true
      compactHashInterval: 1m
  etcd:maintenance:
    defragmentAbove:
      freePercent: 50
  etcd:tls:
    issuer: {}
    clients:
      - name: orders
        restart: [deployment/orders]
    certificates:
      - alias: server
        subject:
          organizations: [Example]
        dnsNames: [etcd.example.org]
  etcd:auth:
    secretName: etcd-root
    enabled: true
    users:
      - name: orders
        permissions:
          - prefix: /orders/
  etcd:backup:
    schedule: "0 3 * * *"
    before: true
    s3:
      bucket: etcd-backups
      region: eu-central-1
      secretName: s3-credentials
