name: etcd-other-namespace
description: An application that runs in another namespace than its etcd cluster
main: index.ts
runtime: nodejs
