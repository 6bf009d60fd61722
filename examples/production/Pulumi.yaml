name: etcd-production
description: An etcd cluster with mTLS, a user for an application, backups and alerts
main: index.ts
runtime: nodejs
