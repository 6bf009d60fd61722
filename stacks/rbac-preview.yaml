# Permissions for `pulumi preview` alone, as in a pull request. The account changes nothing, reads no Secret, and cannot connect
# to the members. Replace the namespace `etcd` with yours, and put your user or group into the bindings:
#
#   sed -E 's/(namespace: |pulumi-etcd-preview:)etcd$/\1orders/' stacks/rbac-preview.yaml | kubectl apply -f -
apiVersion: v1
kind: ServiceAccount
metadata:
  name: pulumi-etcd-preview
  namespace: etcd
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pulumi-etcd-preview
  namespace: etcd
rules:
  - apiGroups: [""]
    resources: [configmaps, persistentvolumeclaims, pods, services]
    verbs: [get, list]
  # Only for `etcd:createNamespace: true`. A Role grants this for its own namespace alone.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  # Optional: messages then say why a pod does not start.
  - apiGroups: [""]
    resources: [events]
    verbs: [list]
  # Deployments and DaemonSets only for `etcd:tls.clients[].restart`.
  - apiGroups: [apps]
    resources: [statefulsets, deployments, daemonsets]
    verbs: [get, list]
  - apiGroups: [apps.k8s.appscode.com]
    resources: [petsets]
    verbs: [get, list]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list]
  - apiGroups: [monitoring.coreos.com]
    resources: [podmonitors, prometheusrules]
    verbs: [get, list]
  - apiGroups: [batch]
    resources: [cronjobs, jobs]
    verbs: [get, list]
  - apiGroups: [cert-manager.io]
    resources: [certificates, issuers]
    verbs: [get, list]
  # Shows whether an update is running.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pulumi-etcd-preview
  namespace: etcd
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pulumi-etcd-preview
subjects:
  - kind: ServiceAccount
    name: pulumi-etcd-preview
    namespace: etcd
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pulumi-etcd-preview
rules:
  # Only for `etcd:tls.issuerRef.kind: ClusterIssuer`.
  - apiGroups: [cert-manager.io]
    resources: [clusterissuers]
    verbs: [get]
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
  name: pulumi-etcd-preview:etcd
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: pulumi-etcd-preview
subjects:
  - kind: ServiceAccount
    name: pulumi-etcd-preview
    namespace: etcd
