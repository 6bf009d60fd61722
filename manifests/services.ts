import type { core } from "@pulumi/kubernetes/types/input";
import {
  CLIENT_PORT,
  clientServiceName,
  type EtcdSpec,
  headlessServiceName,
  httpPorts,
  METRICS_PORT,
  memberName,
  PEER_PORT,
  peerServiceName,
} from "../config";
import { labels, memberSelector } from "./labels";
import { CLIENT_HTTP } from "./pod";
import { synthesize } from "./synthesize";
import type { KubeObject } from "./types";

/** Pulumi must not wait for endpoints: the Services are created before the members. */
const NO_AWAIT = { "pulumi.com/skipAwait": "true" };

const port = (name: string, number: number) => ({ name, port: number, protocol: "TCP", targetPort: name });

/** The target port is named, so it routes only to members that already have the port. */
const forHttp = (spec: EtcdSpec): core.v1.ServicePort[] => httpPorts(spec).map((number) => port(CLIENT_HTTP, number));

/** The controllers of StatefulSets and PetSets give each pod this label, with its name. */
const POD_NAME = "statefulset.kubernetes.io/pod-name";

/** The client Service `<name>`, then the headless Service `<name>-pods`. */
export function renderServices(spec: EtcdSpec): KubeObject[] {
  return [clientService(spec), headlessService(spec)];
}

/** The per-member Services, in member order; none unless the config asks for them. */
export function renderMemberServices(spec: EtcdSpec): KubeObject[] {
  return spec.service?.perMember ? Array.from({ length: spec.replicas }, (_, i) => memberService(spec, i)) : [];
}

/** The peer Services, in member order; none without `service.stablePeers`. */
export function renderPeerServices(spec: EtcdSpec): KubeObject[] {
  return spec.service?.stablePeers ? Array.from({ length: spec.replicas }, (_, i) => peerService(spec, i)) : [];
}

/** Connects clients to any ready member. */
function clientService(spec: EtcdSpec): KubeObject {
  const nodePort = spec.service?.nodePort;
  return synthesize(spec, "client", {
    apiVersion: "v1",
    kind: "Service",
    metadata: clientMetadata(spec, clientServiceName(spec)),
    spec: {
      ...clientSettings(spec),
      selector: memberSelector(spec),
      ports: [{ ...port("client", CLIENT_PORT), ...(nodePort !== undefined && { nodePort }) }, ...forHttp(spec)],
    } satisfies core.v1.ServiceSpec,
  });
}

/** Connects clients to one member, if it is ready. For external clients, which cannot use the members' DNS names. */
function memberService(spec: EtcdSpec, ordinal: number): KubeObject {
  const name = memberName(spec, ordinal);
  return synthesize(spec, `member-${ordinal}`, {
    apiVersion: "v1",
    kind: "Service",
    metadata: clientMetadata(spec, name),
    spec: {
      ...clientSettings(spec),
      selector: { ...memberSelector(spec), [POD_NAME]: name },
      ports: [port("client", CLIENT_PORT), ...forHttp(spec)],
    } satisfies core.v1.ServiceSpec,
  });
}

/** Gives one member an address that outlives its pods. Peers must reach it before it is ready. */
function peerService(spec: EtcdSpec, ordinal: number): KubeObject {
  return synthesize(spec, `peer-${ordinal}`, {
    apiVersion: "v1",
    kind: "Service",
    metadata: metadata(spec, peerServiceName(spec, ordinal)),
    spec: {
      type: "ClusterIP",
      ...ipFamilies(spec),
      publishNotReadyAddresses: true,
      selector: { ...memberSelector(spec), [POD_NAME]: memberName(spec, ordinal) },
      ports: [port("peer", PEER_PORT)],
    } satisfies core.v1.ServiceSpec,
  });
}

/**
 * Gives each member a DNS name.
 *
 * It publishes addresses that are not ready, because a member becomes ready only after it has found its peers.
 */
function headlessService(spec: EtcdSpec): KubeObject {
  return synthesize(spec, "headless", {
    apiVersion: "v1",
    kind: "Service",
    metadata: metadata(spec, headlessServiceName(spec)),
    spec: {
      type: "ClusterIP",
      ...ipFamilies(spec),
      clusterIP: "None",
      publishNotReadyAddresses: true,
      selector: memberSelector(spec),
      ports: [port("client", CLIENT_PORT), port("peer", PEER_PORT), port("metrics", METRICS_PORT), ...forHttp(spec)],
    } satisfies core.v1.ServiceSpec,
  });
}

/** The config settings shared by all client Services. */
function clientSettings(spec: EtcdSpec) {
  const { type = "ClusterIP", loadBalancerClass, loadBalancerSourceRanges, externalTrafficPolicy } = spec.service ?? {};
  return { type, loadBalancerClass, loadBalancerSourceRanges, externalTrafficPolicy, ...ipFamilies(spec) };
}

function ipFamilies({ service: { ipFamilyPolicy, ipFamilies } = {} }: EtcdSpec) {
  // The API server rejects two families without a policy.
  return { ipFamilyPolicy: ipFamilyPolicy ?? (ipFamilies?.[1] && "RequireDualStack"), ipFamilies };
}

function clientMetadata(spec: EtcdSpec, name: string) {
  const { labels: added, annotations } = spec.service ?? {};
  const own = metadata(spec, name);
  return { ...own, labels: { ...added, ...own.labels }, annotations: { ...annotations, ...own.annotations } };
}

function metadata(spec: EtcdSpec, name: string) {
  return { name, namespace: spec.namespace, labels: labels(spec, "member"), annotations: NO_AWAIT };
}
