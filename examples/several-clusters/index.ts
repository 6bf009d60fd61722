import * as k8s from "@pulumi/kubernetes";
import { EtcdCluster, EtcdIssuer } from "pulumi-etcd";

// Deleting the namespace would delete the volumes in it.
const namespace = new k8s.core.v1.Namespace("shop", {}, { retainOnDelete: true }).metadata.name;
const { issuerRef } = new EtcdIssuer("shop", { namespace });

// Both clusters trust the same CA, so each one admits only its own clients. The defaults do the same for members.
const tls = { issuerRef, client: { allowedNames: [] } };

// `name` is the name of the Kubernetes objects. In one namespace, each cluster needs its own.
const settings = { namespace, replicas: 3, tls };
const orders = new EtcdCluster("orders", { name: "orders", ...settings });
const sessions = new EtcdCluster("sessions", { name: "sessions", ...settings });

export const endpoints = { orders: orders.endpoints, sessions: sessions.endpoints };
