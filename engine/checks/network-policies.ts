import { CLIENT_PORT, type EtcdSpec, keyName, PEER_PORT, terms } from "../../config";
import { clusterLabels, DNS_PORTS, type KubeObject, labels, renderNetworkPolicy } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { ANY_FAILURE, tolerate } from "../ports";
import { type LabelSelector, selects } from "../scheduling";

type Labels = Record<string, string>;

interface Rule {
  ports?: { port?: number | string; endPort?: number }[];
  to?: Peer[];
  from?: Peer[];
}

interface Peer {
  podSelector?: LabelSelector;
}

interface Policy {
  podSelector?: LabelSelector;
  policyTypes?: string[];
  ingress?: Rule[];
  egress?: Rule[];
}

/** A connection that the cluster needs. Without `to` or `ports`, any destination or port may be the right one. */
interface Connection {
  what: string;
  from: Labels;
  to?: Labels;
  ports?: (number | string)[];
}

/**
 * Lists the connections that the namespace's NetworkPolicies definitely deny. This is only a warning, because the network
 * plugin may ignore them, or have its own kind of policies.
 */
export async function deniedConnections(cluster: KubeCluster): Promise<string[]> {
  const { spec, ports } = cluster;
  const live = await ports.kube
    .list("networking.k8s.io/v1", "NetworkPolicy", spec.namespace)
    .catch(tolerate(...ANY_FAILURE));
  const others = (live ?? []).filter(({ metadata }) => !selects({ matchLabels: clusterLabels(spec) }, metadata.labels));
  if (others.length === 0) return [];
  const policies = [...others, ...renderNetworkPolicy(spec)];
  const denied = connectionsOf(spec).flatMap((connection) => {
    const by = [...denying(policies, "Egress", connection), ...denying(policies, "Ingress", connection)];
    const foreign = by.filter((policy) => others.includes(policy));
    return foreign.length > 0 ? [{ what: connection.what, names: foreign.map(({ metadata }) => metadata.name) }] : [];
  });
  if (denied.length === 0) return [];
  const names = [...new Set(denied.flatMap((each) => each.names))].join(", ");
  return [`NetworkPolicy ${names} denies connections ${denied.map(({ what }) => what).join(", ")}. ${fixOf(spec)}`];
}

function fixOf({ networkPolicy, migrate }: EtcdSpec): string {
  const page = "See docs/namespaces.md (A namespace that denies all traffic)";
  if (migrate) return `During a migration, allow them in a NetworkPolicy of your own. ${page}`;
  if (networkPolicy?.egress)
    return `Add their destinations to the lists of ${keyName("networkPolicy.egress")}. ${page}`;
  return `To allow them, ${terms().setKey("networkPolicy.egress", "'{}'")}. ${page}`;
}

function connectionsOf(spec: EtcdSpec): Connection[] {
  const member = { ...spec.commonMetadata?.labels, ...spec.pod?.labels, ...labels(spec, "member") };
  const job = { ...spec.commonMetadata?.labels, ...spec.jobs?.labels, ...labels(spec, "backup") };
  const { backup } = spec;
  return [
    { what: "from members to DNS", from: member, ports: DNS_PORTS },
    (spec.replicas > 1 || spec.migrate) && {
      what: "between members",
      from: member,
      to: member,
      ports: [PEER_PORT, "peer"],
    },
    backup && { what: "from Jobs to DNS", from: job, ports: DNS_PORTS },
    backup && { what: "from Jobs to members", from: job, to: member, ports: [CLIENT_PORT, "client"] },
    (backup?.s3 || backup?.remote) && { what: "from Jobs to the storage of snapshots", from: job },
  ].filter((each) => each) as Connection[];
}

/** The policies that isolate one end of the connection, if none of them allows it. */
function denying(policies: KubeObject[], type: "Ingress" | "Egress", { from, to, ports }: Connection): KubeObject[] {
  const [pod, other] = type === "Egress" ? [from, to] : [to, from];
  if (!pod) return [];
  const isolating = policies.filter((policy) => {
    const { podSelector = {}, policyTypes = ["Ingress"] } = policy.spec as Policy;
    return policyTypes.includes(type) && selects(podSelector, pod);
  });
  const rules = isolating.flatMap(({ spec }) => (spec as Policy)[type === "Egress" ? "egress" : "ingress"] ?? []);
  const allows = (rule: Rule): boolean => mayHavePort(rule, ports) && mayHavePeer(rule.to ?? rule.from, other);
  return rules.some(allows) ? [] : isolating;
}

function mayHavePort({ ports: allowed = [] }: Rule, ports: Connection["ports"]): boolean {
  if (allowed.length === 0) return true;
  // The snapshot storage uses a different port from DNS and etcd.
  if (!ports) return allowed.some(({ port }) => ![...DNS_PORTS, CLIENT_PORT, PEER_PORT].includes(port as number));
  // The DNS pods choose their own port names, so any named port may match.
  if (ports === DNS_PORTS && allowed.some(({ port }) => typeof port === "string")) return true;
  return allowed.some((each) => ports.some((wanted) => covers(each, wanted)));
}

function covers({ port, endPort }: NonNullable<Rule["ports"]>[number], wanted: number | string): boolean {
  return port === undefined || port === wanted || (Number(port) <= Number(wanted) && Number(wanted) <= Number(endPort));
}

/** Namespace labels and pod addresses are not read, so they are assumed to match. */
function mayHavePeer(peers: Peer[] = [], pod: Labels | undefined): boolean {
  return !pod || peers.length === 0 || peers.some(({ podSelector = {} }) => selects(podSelector, pod));
}
