# Minimal permissions for `pulumi up` with this package in an existing namespace (`etcd:createNamespace: false`). Replace the
# namespace `etcd` with yours, and put your user or group into the bindings:
#
#   sed -E 's/(namespace: |pulumi-etcd:)etcd$/\1orders/' stacks/rbac.yaml | kubectl apply -f -
#
# Preview checks each of these permissions and names the missing ones. API discovery and the check of one's own permissions are
# allowed by default (system:discovery, system:basic-user).
apiVersion: v1
kind: ServiceAccount
metadata:
  name: pulumi-etcd
  namespace: etcd
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pulumi-etcd
  namespace: etcd
rules:
  # The objects of the stack. Server-side apply needs `patch`, and `create` for new objects. Pulumi uses `list` and
  # `watch` to wait for a deletion.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch, delete]
  # Only for `etcd:networkPolicy` and `etcd:monitoring`. To remove such an object, keep its permissions until then.
  # `list` also lets the preview warn of NetworkPolicies that deny what members and Jobs need.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [monitoring.coreos.com]
    resources: [podmonitors, prometheusrules]
    verbs: [get, list, watch, create, patch, delete]
  # Only for `etcd:backup`.
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get, list, watch, create, patch, delete]
  # Only for `etcd:backup.before`, `etcd:backup.restore` and `etcd:rollout.recover`. Optional for
  # `etcd:rollout.replace` and another `etcd:storage.class`: a Job then tries a new volume before a member is removed.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, create, patch, delete]
  # The workload. Only the kind in `etcd:workload` is needed.
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [apps.k8s.appscode.com]
    resources: [petsets]
    verbs: [get, list, watch, create, patch, delete]
  # Only for `etcd:tls.clients[].restart`, and only the kinds that it names. StatefulSets need the same two verbs.
  - apiGroups: [apps]
    resources: [deployments, daemonsets]
    verbs: [get, patch]
  # The rolling restart reads a member's pod, annotates it so that the kubelet refreshes its mounts, evicts it, and
  # connects to it by port-forward. A port-forward over a WebSocket needs both `get` and `create`.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, patch]
  # Optional: an update then notices at once that a member is ready, instead of polling.
  - apiGroups: [""]
    resources: [pods]
    verbs: [watch]
  # Optional: a dry run shows whether the namespace admits a member's next pod, before the member is stopped, and
  # whether its ServiceAccount and PriorityClass exist. No pod is created this way.
  - apiGroups: [""]
    resources: [pods]
    verbs: [create]
  # Optional: a member is then stopped only if its next pod fits the namespace's quotas.
  - apiGroups: [""]
    resources: [resourcequotas]
    verbs: [list]
  # For a repair: while members refuse each other's certificates, evictions are not possible. Preview checks this
  # permission only if a repair is needed. It also shortens the outage of a restore.
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete]
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  - apiGroups: [""]
    resources: [pods/portforward]
    verbs: [get, create]
  # Annotates each volume with the registration of its member. `create`: the volume of `etcd:backup`, which is never
  # deleted, and new volumes of members.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, patch, create]
  # Only for `etcd:rollout.replace`, which deletes the volume of one member, for another `etcd:storage.class`, and for
  # `etcd:backup.restore` and `etcd:rollout.recover`. The correction of a failed first install may need it, too.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [delete]
  # A Lease allows only one update at a time.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update, delete]
  # Optional. `list`: errors then say why a pod does not start. `create`: `kubectl describe` of the workload then shows
  # what the rolling restart does.
  - apiGroups: [""]
    resources: [events]
    verbs: [list, create]
  # The initial cluster settings for members without data. With TLS: the trust bundle, and the CAs in
  # `etcd:tls.trustedCAs`.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, create, patch, delete]
  # `get`: the certificates, and the Secrets in `etcd:tls.trustedCAs` and `etcd:auth`.
  # `delete`: certificates that no pod mounts any more. `list`: test certificates that a killed update left behind.
  # `create` and `patch`: certificates of `etcd:tls.ca`, copies of `etcd:tls.secrets`, and new Secrets if the source of
  # certificates or a `secretName` changes, and a new CA with `etcd:tls.clients[].restart` or `etcd:tls.pauseCAChange`.
  # `patch` also keeps a Secret from being deleted with the Certificate that owns it.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, delete, create, patch]
  - apiGroups: [cert-manager.io]
    resources: [certificates]
    verbs: [get, list, watch, create, patch, delete]
  # TLS: makes cert-manager reissue a certificate.
  - apiGroups: [cert-manager.io]
    resources: [certificates/status]
    verbs: [update]
  # TLS: errors then say why a certificate is not issued, and revocations cover renewals.
  # `delete` is optional: it removes a denied request that blocks the next one.
  - apiGroups: [cert-manager.io]
    resources: [certificaterequests]
    verbs: [list, delete]
  - apiGroups: [cert-manager.io]
    resources: [issuers]
    verbs: [get]
  # Only for `etcd:tls.issuer` and the component `EtcdIssuer`.
  - apiGroups: [cert-manager.io]
    resources: [issuers]
    verbs: [list, watch, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pulumi-etcd
  namespace: etcd
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pulumi-etcd
subjects:
  - kind: ServiceAccount
    name: pulumi-etcd
    namespace: etcd
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pulumi-etcd
rules:
  # For `etcd:tls.issuerRef.kind: ClusterIssuer`, and to detect an issuer with the wrong kind in the config.
  - apiGroups: [cert-manager.io]
    resources: [clusterissuers]
    verbs: [get]
  # Optional: errors then say if an Issuer exists in another namespace.
  - apiGroups: [cert-manager.io]
    resources: [issuers]
    verbs: [list]
  # Optional: the preview then says if there is no such `etcd:storage.class`, and which classes exist.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [get, list]
  # Optional: a member is then stopped only if a node takes its next pod, and the preview says if most members share a
  # node or a zone.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list]
  # Optional, for a PetSet: the preview then refuses a placement policy under which members would get no pod.
  - apiGroups: [apps.k8s.appscode.com]
    resources: [placementpolicies]
    verbs: [get]
  # Optional: shows on which nodes a member's volume can be mounted. With static volumes, a member is then removed only if
  # a spare one is available.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [list]
  # Only for programs with an explicit provider of @pulumi/kubernetes: checks that it uses the same cluster.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  # One for each namespace: with the same name, the second would take the permissions from the first.
  name: pulumi-etcd:etcd
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pulumi-etcd
subjects:
  - kind: ServiceAccount
    name: pulumi-etcd
    namespace: etcd
