import { type Identity, memberHost, memberName, qualifiedName } from "./names";
import type { EtcdSpec } from "./types";

/** Used with `service.stablePeers`. etcd sorts a peer's URLs, and this name sorts before the pod's. */
export function peerServiceName(spec: Pick<EtcdSpec, "name">, ordinal: number): string {
  return `${memberName(spec, ordinal)}-peer`;
}

export function peerServiceHost(spec: Identity, ordinal: number): string {
  return qualifiedName(spec, peerServiceName(spec, ordinal));
}

/** The peer Service hostnames of the first `replicas` members. */
export function peerServiceHosts(spec: Identity, replicas: number): string[] {
  return Array.from({ length: replicas }, (_, ordinal) => peerServiceHost(spec, ordinal));
}

/** A single member has no peer to test its Service, and members of another StatefulSet would not report the result. */
export function usesPeerServices({ service, replicas, migrate }: EtcdSpec): boolean {
  return service?.stablePeers === true && replicas > 1 && (!migrate || migrate.removeOld === true);
}

export function withoutPeerService(spec: Identity, ordinal: number, peerUrls: string[]): string[] {
  return peerUrls.filter((url) => !url.includes(`//${peerServiceHost(spec, ordinal)}:`));
}

export function hasPeerService(spec: Identity, ordinal: number, peerUrls: string[]): boolean {
  return withoutPeerService(spec, ordinal, peerUrls).length < peerUrls.length;
}

/** Keeps the pod URLs, so that members still find each other if a Service is deleted or stops working. */
export function withPeerService(spec: Identity, ordinal: number, peerUrls: string[]): string[] {
  const own = withoutPeerService(spec, ordinal, peerUrls);
  const stable = own.map((url) => url.replace(memberHost(spec, ordinal), peerServiceHost(spec, ordinal)));
  return [...new Set([...stable, ...own])];
}

/** A member's peer URLs after its pod URLs have changed. */
export function keepingPeerService(spec: Identity, ordinal: number, before: string[], podUrls: string[]): string[] {
  return hasPeerService(spec, ordinal, before) ? withPeerService(spec, ordinal, podUrls) : podUrls;
}
