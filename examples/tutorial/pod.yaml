# The application of docs/tutorial.md. The ConfigMap `orders` has its code.
apiVersion: v1
kind: Pod
metadata:
  name: orders
  annotations:
    # Unlike a variable, an annotation can change while the pod runs.
    etcd-url: http://etcd:2379
spec:
  # A restart would take the lock again, and hide that it was lost.
  restartPolicy: Never
  automountServiceAccountToken: false
  containers:
    - name: orders
      image: node:slim
      command: [node, /app/orders.mts]
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
      volumeMounts:
        - { name: code, mountPath: /app }
        - { name: etcd, mountPath: /etc/etcd }
  volumes:
    - name: code
      configMap: { name: orders }
    - name: etcd
      projected:
        sources:
          - downwardAPI:
              items:
                - path: url
                  fieldRef: { fieldPath: "metadata.annotations['etcd-url']" }
          # These two exist only with TLS, but a running pod cannot get another volume.
          - configMap:
              name: etcd-trust-bundle
              optional: true
              items: [{ key: ca.crt, path: ca.crt }]
          - secret:
              name: etcd-client-orders-cert
              optional: true
              items: [{ key: tls.crt, path: tls.crt }, { key: tls.key, path: tls.key }]
