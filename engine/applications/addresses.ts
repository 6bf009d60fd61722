import {
  CLIENT_PORT,
  canonicalIp,
  certificateOf,
  clientServiceName,
  type EtcdSpec,
  headlessServiceName,
  type LeafSpec,
  trustBundleName,
} from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { tolerate } from "../ports";
import { coversName } from "../x509";
import { type Endpoint, endpointsIn, type Target } from "./endpoints";
import { type PodSpec, type References, referencesOf } from "./references";
import { settingsOf } from "./settings";

interface Service {
  spec?: { clusterIP?: string; clusterIPs?: string[]; ports?: { nodePort?: number }[] };
  status?: { loadBalancer?: { ingress?: { ip?: string; hostname?: string }[] } };
}

/** Finds the cluster's addresses in pod settings. It reads objects lazily, and each one only once. */
export function endpointReader(
  cluster: KubeCluster,
  leaves: LeafSpec[],
  servedNames: string[],
): (pod: PodSpec) => Promise<Endpoint[]> {
  const { spec } = cluster;
  const objects = new Map<string, Promise<KubeObject | undefined>>();
  const read = (kind: string, name: string): Promise<KubeObject | undefined> => {
    const key = `${kind}/${name}`;
    // An RBAC role may be limited to the cluster's own objects.
    if (!objects.has(key)) objects.set(key, cluster.get("v1", kind, name).catch(tolerate("forbidden")));
    return objects.get(key)!;
  };
  const areOurs = ({ secrets, configMaps }: References): boolean =>
    configMaps.includes(trustBundleName(spec)) || leaves.some(({ secretName }) => secrets.includes(secretName));
  return async (pod) => {
    const names = referencesOf(pod).configMaps.filter((name) => ![trustBundleName(spec), KUBE_ROOT_CA].includes(name));
    const [service, ...maps] = await Promise.all([
      read("Service", clientServiceName(spec)),
      ...names.map((name) => read("ConfigMap", name)),
    ]);
    const configMaps = new Map(names.map((name, index) => [name, (maps[index]?.data ?? {}) as Record<string, string>]));
    const live = (service ?? {}) as Service;
    const surroundings = { namespace: spec.namespace, configMaps, inherited: serviceLinks(spec, live), areOurs };
    return endpointsIn(settingsOf(pod, surroundings), targetOf(spec, live, servedNames));
  };
}

/** Every pod mounts it. */
const KUBE_ROOT_CA = "kube-root-ca.crt";

function targetOf(spec: EtcdSpec, { spec: service, status }: Service, servedNames: string[]): Target {
  const server = certificateOf(spec.tls, "server");
  const names = [
    service?.clusterIPs ?? service?.clusterIP ?? [],
    (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => ip ?? hostname ?? []),
    servedNames,
    server?.dnsNames ?? [],
    server?.ipAddresses ?? [],
  ]
    .flat()
    .map((name) => canonicalIp(name) ?? name)
    // Inside a pod, these point to the pod itself.
    .filter((name) => !/^(localhost$|127\.|::1$)/.test(name));
  const member = `${spec.name}-\\d+`;
  const services = `${clientServiceName(spec)}|${member}|([\\w-]+\\.)?${headlessServiceName(spec)}`;
  const own = new RegExp(`^(${services})(\\.${spec.namespace}(\\.svc(\\..+)?)?)?$`);
  return {
    isHost: (host) => own.test(host) || names.includes(host),
    mayBeHost: (host) => coversName(names, host),
    httpPort: spec.settings?.httpPort,
    nodePort: service?.ports?.[0]?.nodePort,
  };
}

/** The environment variables that Kubernetes sets for the Service in its namespace. */
function serviceLinks(spec: EtcdSpec, { spec: service }: Service): Record<string, string> {
  const prefix = clientServiceName(spec).toUpperCase().replaceAll("-", "_");
  const address = service?.clusterIP ?? clientServiceName(spec);
  const host = address.includes(":") ? `[${address}]` : address;
  return {
    [`${prefix}_SERVICE_HOST`]: host,
    [`${prefix}_PORT_${CLIENT_PORT}_TCP_ADDR`]: host,
    [`${prefix}_PORT_${CLIENT_PORT}_TCP`]: `tcp://${host}:${CLIENT_PORT}`,
  };
}
