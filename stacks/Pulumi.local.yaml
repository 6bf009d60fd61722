# yaml-language-server: $schema=../config/schema.json
# The cluster that `make demo` starts on this machine: three members, with mTLS from an issuer of their own.
config:
  etcd:name: etcd
  etcd:namespace: etcd
  etcd:replicas: "3"
  # A demo has no data to protect from `pulumi destroy`.
  etcd:protect: "false"
  # Built on this machine and loaded into its containerd, not pulled from a registry.
  etcd:image: localhost/etcd:v3.7.5
  etcd:storage:
    size: 1Gi
  etcd:tls:
    issuer: {}
  # Updates print only the short outputs. `pulumi stack output __details` has the others.
  outputs:short: "true"
# For the passphrase of the local stack, which contains no secrets.
encryptionsalt: v1:eQupUz1L31c=:v1:Q/8rtu229/GyTw4F:8CHvQ+wxgKyU4KHVjcCan7w157E8Vw==
