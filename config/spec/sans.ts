import { MAX_REPLICAS } from "../input";
import { clientServiceName, headlessServiceName, type Identity, memberDnsNames, namespaceDomain } from "../names";
import { peerServiceHosts } from "../peer-services";
import type { Alias } from "../types";

/** Names and addresses that a certificate must have for the cluster to work. */
export interface RequiredSans {
  dnsNames: string[];
  ipAddresses: string[];
}

export const NO_SANS: RequiredSans = { dnsNames: [], ipAddresses: [] };

/** SANs for members in Kubernetes: the names that clients, health checks and other members connect to. */
export function kubernetesSans(alias: Alias, spec: Identity, replicas: number, stablePeers = false): RequiredSans {
  if (alias !== "server" && alias !== "peer") return NO_SANS;
  const services = [...(alias === "server" ? [clientServiceName(spec)] : []), headlessServiceName(spec)];
  return {
    dnsNames: [
      "localhost",
      ...services.flatMap((service) => serviceNames(service, spec)),
      ...memberNames(spec, replicas),
      ...(stablePeers && alias === "peer" ? peerServiceHosts(spec, replicas) : []),
    ],
    ipAddresses: ["127.0.0.1", "::1"],
  };
}

/**
 * `kubernetesSans` for `tls.qualifiedNamesOnly`. Lists every possible member instead of the wildcard: certificates are
 * reissued before a cluster shrinks, and members need their names until they have left.
 */
export function qualifiedSans(alias: Alias, spec: Identity, stablePeers = false): RequiredSans {
  const { dnsNames } = kubernetesSans(alias, spec, MAX_REPLICAS, stablePeers);
  const isFull = (name: string): boolean => name.endsWith(`.${namespaceDomain(spec)}`) && !name.startsWith("*");
  return { dnsNames: dnsNames.filter(isFull), ipAddresses: [] };
}

function serviceNames(service: string, spec: Identity): string[] {
  const inCluster = `${service}.${spec.namespace}.svc`;
  return [service, `${service}.${spec.namespace}`, inCluster, `${inCluster}.${spec.clusterDomain}`];
}

/**
 * The name of every member, and a wildcard. A member compares the address of a connecting peer with the peer's
 * certificate: by reverse DNS, whose names match only the wildcard, and otherwise by looking up the exact names.
 */
function memberNames(spec: Identity, replicas: number): string[] {
  const domain = `${headlessServiceName(spec)}.${spec.namespace}.svc`;
  const exact = Array.from({ length: replicas }, (_, ordinal) => memberDnsNames(spec, ordinal));
  return [...exact.flat(), `*.${domain}.${spec.clusterDomain}`];
}
