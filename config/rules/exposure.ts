import { isDeepStrictEqual } from "node:util";
import { type ClusterConfig, DEFAULT_SERVICE_TYPE } from "../input";
import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec, ServiceSpec } from "../types";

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

/** How the client port lacks protection, and what gives it that. */
export function insecurity({ tls, auth }: EtcdSpec): { how: string; fix: string } | undefined {
  if (!tls) return { how: "in plaintext", fix: `Add ${keyName("tls")}` };
  if (tls.client.alsoPlaintext) return { how: "in plaintext", fix: `Remove ${keyName("tls.client.alsoPlaintext")}` };
  if (tls.client.auth !== "none" || auth?.enabled) return undefined;
  const fix = `Remove ${keyName("tls.client.auth")}, or set ${keyName("auth.enabled")} to true`;
  return { how: "without a certificate or a password", fix };
}

/** The members' Services have the type of the client Service, so this covers `service.perMember`. */
export function* insecureServiceProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  const [type, found] = [spec.service?.type, insecurity(spec)];
  if (!type || !found || spec.service?.allowInsecure) return;
  const rule = `would serve clients outside the Kubernetes cluster ${found.how}`;
  const fix = `${found.fix}, or use the type ClusterIP. If you trust everyone on that network, set ${keyName("service.allowInsecure")} to true`;
  yield problem("service.type", type, rule, fix);
}

export function earlyExposureProblem(type: string): ConfigProblem {
  const rule = "would let clients outside the Kubernetes cluster in before this update has secured the members";
  return problem(
    "service.type",
    type,
    rule,
    "Make the other changes in one update, and change the type in the next one",
  );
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
  if (!tls || !service || service.type === DEFAULT_SERVICE_TYPE) return;
  const { type } = service;
  const { dnsNames = [], ipAddresses = [] } = tls.certificates.find(({ alias }) => alias === "server") ?? {};
  // The names in externally managed Secrets are not in the config.
  if (tls.secrets || dnsNames.length + ipAddresses.length > 0) return;
  const rule = "lets clients outside the Kubernetes cluster connect, but the server certificate has no name for them";
  const fix = "Add the names or addresses that they connect to, as dnsNames or ipAddresses of the `server` certificate";
  yield problem("service.type", type, rule, fix);
}
