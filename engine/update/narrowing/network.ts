import { BlockList, isIPv6 } from "node:net";
import { isDeepStrictEqual } from "node:util";
import {
  CLIENT_PORT,
  type EtcdSpec,
  endpointsOf,
  httpEndpointsOf,
  httpPortOf,
  keyName,
  memberNames,
  type ServiceSpec,
} from "../../../config";
import type { VisibleClient } from "../../applications";
import { type LabelSelector, selects } from "../../scheduling";
import { type Cause, cannotTell, isClient } from "./cause";

interface Peer {
  podSelector?: LabelSelector;
  namespaceSelector?: LabelSelector;
  ipBlock?: object;
}

/** Lockouts from addresses that disappear, or that some clients may not reach any more. */
export function networkCauses(previous: EtcdSpec, spec: EtcdSpec): Cause[] {
  if (spec.hosts) return httpCauses(previous, spec);
  return [...httpCauses(previous, spec), ...memberCauses(previous, spec), ...reachCauses(previous, spec)];
}

/** Lockouts from the Services and the NetworkPolicy. */
export function reachCauses(previous: EtcdSpec, spec: EtcdSpec): Cause[] {
  return [
    ...serviceCauses(previous, spec),
    ...policyCauses(previous.networkPolicy?.clients, spec.networkPolicy?.clients),
  ];
}

/** A member that serves both schemes serves HTTP on the client port, too. */
function httpCauses(previous: EtcdSpec, spec: EtcdSpec): Cause[] {
  const portsOf = (each: EtcdSpec): number[] => [
    httpPortOf(each),
    ...(each.tls?.client?.alsoPlaintext ? [CLIENT_PORT] : []),
  ];
  const lost = portsOf(previous).find((port) => !portsOf(spec).includes(port));
  if (lost === undefined) return [];
  const isNew = previous.settings?.httpPort === undefined;
  const only = isNew
    ? `. If they do not retry after status 503, leave ${keyName("settings.httpPort")} out instead`
    : "";
  return [
    {
      kind: "network/http",
      change: `port ${lost} stops serving HTTP`,
      victims: `HTTP clients of port ${lost} (such as APISIX, Patroni and curl)`,
      fix: `move them to ${httpEndpointsOf(spec)[0]}, as docs/http-port.md describes${only}`,
      hits: cannotTell,
    },
  ];
}

/** The member that a host name points to, and whether the name is that of the member's own Service. */
function memberOf(host: string, { name, namespace }: EtcdSpec): { ordinal: number; hasService: boolean } | undefined {
  const [, ordinal, next = namespace] = new RegExp(`^${name}-(\\d+)(?:$|\\.([^.]+))`).exec(host) ?? [];
  return ordinal === undefined ? undefined : { ordinal: Number(ordinal), hasService: next === namespace };
}

/** A client with several endpoints keeps working with the remaining ones. */
function memberCauses(previous: EtcdSpec, spec: EtcdSpec): Cause[] {
  const leaving = memberNames({ ...spec, replicas: previous.replicas }).slice(spec.replicas);
  if (leaving.length === 0) return [];
  const hits = async (client: VisibleClient): Promise<boolean> => {
    const ordinals = (await client.endpoints()).map(({ host }) => memberOf(host, spec)?.ordinal ?? 0);
    return ordinals.length > 0 && ordinals.every((ordinal) => ordinal >= spec.replicas);
  };
  const change = `the cluster loses ${leaving.join(", ")}`;
  const fix = `first move them to ${endpointsOf(spec)[0]}`;
  return [
    {
      kind: "network/members",
      change,
      victims: `clients that connect only to ${leaving.join(", ")}`,
      fix,
      hits,
      isOnlyForPods: true,
    },
  ];
}

function serviceCauses({ service: before = {} }: EtcdSpec, spec: EtcdSpec): Cause[] {
  const { service: after = {} } = spec;
  const cause = (key: keyof ServiceSpec, change: string, victims: string, hits: Cause["hits"] = cannotTell): Cause => {
    const fix = `leave \`${keyName("service")}.${key}\` as it was, as long as they need access`;
    return { kind: `network/${key}`, change, victims, fix, hits };
  };
  const namesMemberService: Cause["hits"] = async ({ endpoints }) =>
    (await endpoints()).some(({ host }) => memberOf(host, spec)?.hasService);
  const outside = "clients outside of Kubernetes";
  const stays = before.type !== undefined && after.type !== undefined;
  const families = ({ ipFamilyPolicy, ipFamilies }: ServiceSpec): number =>
    ipFamilyPolicy?.endsWith("DualStack") ? 2 : (ipFamilies?.length ?? 1);
  return [
    before.type !== undefined &&
      ![before.type, "LoadBalancer"].includes(after.type!) &&
      cause("type", `the Service stops being a ${before.type}`, outside),
    stays &&
      after.nodePort !== undefined &&
      after.nodePort !== before.nodePort &&
      cause(
        "nodePort",
        `the node port becomes ${after.nodePort}`,
        `clients that use a node port other than ${after.nodePort}`,
      ),
    before.type === "LoadBalancer" &&
      after.type === "LoadBalancer" &&
      admitsFewer(before.loadBalancerSourceRanges, after.loadBalancerSourceRanges) &&
      cause(
        "loadBalancerSourceRanges",
        `the load balancer admits only ${after.loadBalancerSourceRanges!.join(", ")}`,
        "clients outside of the load balancer's source ranges",
      ),
    stays &&
      before.externalTrafficPolicy !== "Local" &&
      after.externalTrafficPolicy === "Local" &&
      cause(
        "externalTrafficPolicy",
        "only nodes with a member answer",
        "clients that connect to a node without a member",
      ),
    before.perMember &&
      !after.perMember &&
      cause(
        "perMember",
        "the Services of the members are deleted",
        "clients that use the Service of a member",
        namesMemberService,
      ),
    families(before) > families(after) &&
      cause(
        "ipFamilyPolicy",
        "the Services lose their second IP family",
        "clients that have only the Services' second IP family",
      ),
  ].filter((each): each is Cause => Boolean(each));
}

/** An empty list allows all sources. */
function admitsFewer(before: string[] = [], after: string[] = []): boolean {
  if (after.length === 0) return false;
  return !(before.length > 0 ? before : ["0.0.0.0/0"]).every((range) => after.some((wider) => isWithin(range, wider)));
}

function isWithin(range: string, wider: string): boolean {
  const [[address, length], [network, widerLength]] = [range.split("/"), wider.split("/")];
  if (isIPv6(address!) !== isIPv6(network!) || Number(length) < Number(widerLength)) return false;
  const [list, family] = [new BlockList(), isIPv6(address!) ? "ipv6" : "ipv4"] as const;
  list.addSubnet(network!, Number(widerLength), family);
  return list.check(address!, family);
}

function policyCauses(before: Peer[] | undefined, after: Peer[] | undefined): Cause[] {
  const isKept = (peer: Peer): boolean => after!.some((each) => isDeepStrictEqual(each, peer) || includes(each, peer));
  if (!after || before?.every(isKept)) return [];
  return [
    {
      kind: "network/policy",
      change: before ? "the NetworkPolicy admits fewer clients" : "a NetworkPolicy starts restricting port 2379",
      victims: "clients that the NetworkPolicy does not select",
      fix: `add them to \`${keyName("networkPolicy.clients")}\``,
      fixFor: ([pod]) =>
        pod &&
        `select them in \`${keyName("networkPolicy.clients")}\` by the labels that their pods have now, such as ${JSON.stringify(pod.labels)}. New labels need an earlier update`,
      hits: async (client) =>
        (!before || maySelect(before, client)) && !maySelect(after, client) && (await isClient(client)),
      // Another policy may admit them.
      isUncertain: true,
    },
  ];
}

/** Whether a NetworkPolicy peer covers `other`, by selecting every pod in the namespaces that `other` selects from. */
function includes({ podSelector = {}, namespaceSelector, ipBlock }: Peer, other: Peer): boolean {
  if (ipBlock || other.ipBlock || !isDeepStrictEqual(podSelector, {})) return false;
  return isDeepStrictEqual(namespaceSelector, {}) || isDeepStrictEqual(namespaceSelector, other.namespaceSelector);
}

/** Ignores namespace selectors, since namespace labels are not read, and ipBlocks, which are meant for outside clients. */
function maySelect(peers: Peer[], { labels }: VisibleClient): boolean {
  return peers.some(({ ipBlock, podSelector = {} }) => !ipBlock && selects(podSelector, labels));
}
