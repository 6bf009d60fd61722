import type { IPodMonitor } from "@kubernetes-models/prometheus-operator/monitoring.coreos.com/v1";
import { certificateOf, type EtcdSpec, memberHost, type PodMonitorSpec, trustBundleName } from "../config";
import { labels, memberSelector } from "./labels";
import { METRICS_TLS } from "./pod";
import { synthesize } from "./synthesize";
import { TRUST_BUNDLE_KEY } from "./trust-bundle";
import type { KubeObject } from "./types";

export const POD_MONITOR = { apiVersion: "monitoring.coreos.com/v1", kind: "PodMonitor" } as const;

type Endpoint = NonNullable<IPodMonitor["spec"]["podMetricsEndpoints"]>[number];

/** Makes the Prometheus Operator scrape every member. */
export function memberMonitor(spec: EtcdSpec, { labels: added, interval }: PodMonitorSpec): KubeObject {
  const overTls = { port: METRICS_TLS, scheme: "https", tlsConfig: tlsConfig(spec) } satisfies Endpoint;
  return synthesize(spec, "pod-monitor", {
    ...POD_MONITOR,
    metadata: { name: spec.name, namespace: spec.namespace, labels: { ...added, ...labels(spec, "member") } },
    spec: {
      selector: { matchLabels: memberSelector(spec) },
      podMetricsEndpoints: [{ ...(spec.monitoring?.tls ? overTls : { port: "metrics" }), interval }],
    } satisfies IPodMonitor["spec"],
  });
}

/** The `job` label of all metrics scraped through the PodMonitor. */
export function jobOf({ namespace, name }: Pick<EtcdSpec, "namespace" | "name">): string {
  return `${namespace}/${name}`;
}

function tlsConfig(spec: EtcdSpec): Endpoint["tlsConfig"] {
  const name = certificateOf(spec.tls, "metrics-exporter")?.secretName;
  return {
    ca: { configMap: { name: trustBundleName(spec), key: TRUST_BUNDLE_KEY } },
    ...(name && { cert: { secret: { name, key: "tls.crt" } }, keySecret: { name, key: "tls.key" } }),
    // Prometheus connects by IP address. The members share one certificate, which has every member's name.
    serverName: memberHost(spec, 0),
  };
}
