# The CA of the demo: a self-signed issuer signs the CA, and a CA issuer signs the certificates of etcd.
apiVersion: v1
kind: Namespace
metadata:
  name: etcd
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: self-signed
  namespace: etcd
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: etcd-ca
  namespace: etcd
spec:
  isCA: true
  commonName: etcd-demo-ca
  secretName: etcd-ca
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Never
    rotationPolicy: Always
  issuerRef:
    name: self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: etcd-ca
  namespace: etcd
spec:
  ca:
    secretName: etcd-ca
