# yaml-language-server: $schema=../config/schema.json
# For a first run from a clone (docs/install.md): three small members, which keep serving while you add TLS.
config:
  etcd:name: etcd
  etcd:namespace: etcd-quickstart
  etcd:replicas: 3
  etcd:storage:
    size: 1Gi
  # Updates print only the short outputs. `pulumi stack output __details` has the others.
  outputs:short: true
