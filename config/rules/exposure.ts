import { isDeepStrictEqual } from "node:util";
import { type ClusterConfig, DEFAULT_SERVICE_TYPE } from "../input";
import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { ServiceSpec } from "../types";

/** Fields that the API server accepts only for some Service types. */
const NEEDS_TYPE: [field: keyof ServiceSpec, types: NonNullable<ServiceSpec["type"]>[]][] = [
  ["nodePort", ["NodePort", "LoadBalancer"]],
  ["externalTrafficPolicy", ["NodePort", "LoadBalancer"]],
  ["loadBalancerClass", ["LoadBalancer"]],
  ["loadBalancerSourceRanges", ["LoadBalancer"]],
];

/** API server rules, checked here because a first preview cannot query the server. */
export function* serviceProblems(service: ServiceSpec): Iterable<ConfigProblem> {
  const { type, ipFamilies = [], ipFamilyPolicy } = service;
  for (const [field, types] of NEEDS_TYPE) {
    if (service[field] === undefined || (type && types.includes(type))) continue;
    const rule = `needs a Service of type ${types.join(" or ")}`;
    yield problem(`service.${field}`, service[field], rule, `Remove it, or change ${keyName("service.type")}`);
  }
  if (ipFamilies.length > 1 && ipFamilyPolicy === "SingleStack") {
    const fix = "Choose PreferDualStack, or one IP family";
    yield problem("service.ipFamilyPolicy", ipFamilyPolicy, "allows only one IP family, but there are two", fix);
  }
}

/** Prometheus usually runs in a different namespace from the cluster. */
function* monitoringWarnings({ networkPolicy, monitoring }: ClusterConfig): Iterable<ConfigProblem> {
  const isDefault = isDeepStrictEqual(networkPolicy?.metrics, [{ podSelector: {} }]);
  if (!monitoring?.podMonitor || !isDefault) return;
  const rule = "allows only the cluster's own namespace, so a Prometheus elsewhere cannot read the metrics";
  yield problem("networkPolicy.metrics", undefined, rule, "List the pods of your Prometheus");
}

/** Valid settings for connections to the members that are risky or cannot work. */
export function* exposureWarnings(config: ClusterConfig): Iterable<ConfigProblem> {
  yield* outsideWarnings(config);
  yield* monitoringWarnings(config);
}

/** Risks of clients that connect from outside of the Kubernetes cluster. */
function* outsideWarnings({ service, tls }: ClusterConfig): Iterable<ConfigProblem> {
  if (!service || service.type === DEFAULT_SERVICE_TYPE) return;
  const { type } = service;
  if (!tls) {
    const rule = "lets clients outside the Kubernetes cluster connect, without encryption and without certificates";
    yield problem("service.type", type, rule, `Add ${keyName("tls")}`);
    return;
  }
  const { dnsNames = [], ipAddresses = [] } = tls.certificates.find(({ alias }) => alias === "server") ?? {};
  // The names in externally managed Secrets are not in the config.
  if (tls.secrets || dnsNames.length + ipAddresses.length > 0) return;
  const rule = "lets clients outside the Kubernetes cluster connect, but the server certificate has no name for them";
  const fix = "Add the names or addresses that they connect to, as dnsNames or ipAddresses of the `server` certificate";
  yield problem("service.type", type, rule, fix);
}
