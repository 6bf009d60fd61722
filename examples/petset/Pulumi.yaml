name: etcd-petset
description: An etcd cluster with mTLS that a PetSet runs
main: index.ts
runtime: nodejs
