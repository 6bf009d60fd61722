import type { networking } from "@pulumi/kubernetes/types/input";
import { ApiObject } from "cdk8s";
import type { Construct } from "constructs";
import {
  CLIENT_PORT,
  type EtcdSpec,
  httpPorts,
  METRICS_PORT,
  METRICS_TLS_PORT,
  type NetworkPolicySpec,
  PEER_PORT,
} from "../config";
import { backupSelector, labels, memberSelector } from "./labels";

/**
 * Limits who may connect to the members. Members may always connect to each other.
 *
 * The engine's port-forwards and the kubelet's probes need no rule: a port-forward begins in the pod's own network
 * namespace, and a pod always accepts connections from its own node.
 */
export class MemberNetworkPolicy extends ApiObject {
  constructor(scope: Construct, id: string, spec: EtcdSpec, { clients, metrics }: NetworkPolicySpec) {
    super(scope, id, {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: spec.name, namespace: spec.namespace, labels: labels(spec, "member") },
      spec: {
        podSelector: { matchLabels: memberSelector(spec) },
        policyTypes: ["Ingress"],
        ingress: [
          ...allow([{ podSelector: { matchLabels: memberSelector(spec) } }], PEER_PORT),
          ...allow([...clients, ...backupPods(spec)], CLIENT_PORT),
          ...allow(metrics, spec.monitoring?.tls ? METRICS_TLS_PORT : METRICS_PORT),
          ...httpPorts(spec).flatMap((port) => allow(clients, port)),
        ],
      } satisfies networking.v1.NetworkPolicySpec,
    });
  }
}

function backupPods(spec: EtcdSpec): NetworkPolicySpec["clients"] {
  return spec.backup ? [{ podSelector: { matchLabels: backupSelector(spec) } }] : [];
}

/** No rule for an empty list: in Kubernetes, a rule with an empty `from` allows everybody. */
function allow(from: NetworkPolicySpec["clients"], port: number): networking.v1.NetworkPolicyIngressRule[] {
  return from.length > 0 ? [{ from, ports: [{ port, protocol: "TCP" }] }] : [];
}
