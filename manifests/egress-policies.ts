import type { networking } from "@pulumi/kubernetes/types/input";
import { CLIENT_PORT, type EgressSpec, type EtcdSpec, PEER_PORT } from "../config";
import { backupSelector, labels, memberSelector } from "./labels";
import { synthesize } from "./synthesize";
import type { KubeObject } from "./types";

type Rule = networking.v1.NetworkPolicyEgressRule;

/** Policies see the port of the DNS pods, not the Service port. On OpenShift, that is 5353. */
export const DNS_PORTS = [53, 5353];

/** Allows the egress that members and Jobs need in a default-deny namespace. Elsewhere, it blocks all other egress. */
export function egressPolicies(spec: EtcdSpec, { dns, storage }: EgressSpec): KubeObject[] {
  const ports = DNS_PORTS.flatMap((port) => ["UDP", "TCP"].map((protocol) => ({ port, protocol })));
  const toDns = allow(dns, { ports });
  const toMembers = (port: number): Rule => ({
    to: [{ podSelector: { matchLabels: memberSelector(spec) } }],
    ports: [{ port, protocol: "TCP" }],
  });
  const policy = (suffix: string, component: "member" | "backup", egress: Rule[]): KubeObject =>
    synthesize(spec, suffix, {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: `${spec.name}-${suffix}`, namespace: spec.namespace, labels: labels(spec, component) },
      spec: {
        podSelector: { matchLabels: component === "member" ? memberSelector(spec) : backupSelector(spec) },
        policyTypes: ["Egress"],
        egress,
      } satisfies networking.v1.NetworkPolicySpec,
    });
  const ofMembers = policy("egress", "member", [...toDns, toMembers(PEER_PORT)]);
  if (!spec.backup) return [ofMembers];
  const toStorage = spec.backup.s3 || spec.backup.remote ? allow(storage, {}) : [];
  return [ofMembers, policy("jobs-egress", "backup", [...toDns, toMembers(CLIENT_PORT), ...toStorage])];
}

/** No list allows any destination. Kubernetes treats an empty list the same way, so an empty list gets no rule. */
function allow(to: EgressSpec["dns"], rule: Rule): Rule[] {
  return to?.length === 0 ? [] : [{ ...(to && { to }), ...rule }];
}
