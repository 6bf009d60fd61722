import type { networking } from "@pulumi/kubernetes/types/input";
import {
  CLIENT_PORT,
  type EtcdSpec,
  httpPorts,
  METRICS_PORT,
  METRICS_TLS_PORT,
  type NetworkPolicySpec,
  PEER_PORT,
} from "../config";
import { egressPolicies } from "./egress-policies";
import { backupSelector, labels, memberSelector } from "./labels";
import { synthesize } from "./synthesize";
import type { KubeObject } from "./types";

/** The NetworkPolicies that the config asks for. */
export function renderNetworkPolicy(spec: EtcdSpec): KubeObject[] {
  const { networkPolicy: policy } = spec;
  return policy ? [ingressPolicy(spec, policy), ...(policy.egress ? egressPolicies(spec, policy.egress) : [])] : [];
}

/**
 * Limits who may connect to the members. Members may always connect to each other.
 *
 * The engine's port-forwards and the kubelet's probes need no rule: a port-forward begins in the pod's own network
 * namespace, and a pod always accepts connections from its own node.
 */
function ingressPolicy(spec: EtcdSpec, { clients, metrics }: NetworkPolicySpec): KubeObject {
  return synthesize(spec, "network-policy", {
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

function backupPods(spec: EtcdSpec): NetworkPolicySpec["clients"] {
  return spec.backup ? [{ podSelector: { matchLabels: backupSelector(spec) } }] : [];
}

/** No rule for an empty list: in Kubernetes, a rule with an empty `from` allows everybody. */
function allow(from: NetworkPolicySpec["clients"], port: number): networking.v1.NetworkPolicyIngressRule[] {
  return from.length > 0 ? [{ from, ports: [{ port, protocol: "TCP" }] }] : [];
}
