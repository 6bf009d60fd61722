# yaml-language-server: $schema=../config/schema.json
# Like production, but smaller. Certificates have a short lifetime, so that problems with their renewal show up here
# first.
config:
  etcd:name: etcd
  etcd:namespace: etcd-staging
  etcd:replicas: 3
  etcd:version: 3.7.5
  etcd:storage:
    size: 8Gi
  etcd:resources:
    requests:
      cpu: 250m
      memory: 512Mi
    limits:
      memory: 1Gi
  etcd:settings:
    corruptionCheck:
      initial: true
      compactHashInterval: 1m
  etcd:tls:
    issuer: {}
    certificates:
      - alias: server
        duration: 168h
        renewBefore: 56h
      - alias: peer
        duration: 168h
        renewBefore: 56h
    # Tested here before production: every member and client must support TLS 1.3.
    minVersion: TLS1.3
    # Restart the members after every reissue, as KubeDB does, so that rolling restarts are tested regularly.
    restartPolicy: Always
