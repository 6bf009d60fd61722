import type { IPrometheusRule } from "@kubernetes-models/prometheus-operator/monitoring.coreos.com/v1";
import type { EtcdSpec, RulesSpec } from "../config";
import { clusterAlerts } from "./alerts";
import { labels } from "./labels";
import { memberAlerts } from "./member-alerts";
import { memberMonitor } from "./pod-monitor";
import { synthesize } from "./synthesize";
import type { KubeObject } from "./types";

export const PROMETHEUS_RULE = { apiVersion: "monitoring.coreos.com/v1", kind: "PrometheusRule" } as const;

/** The PodMonitor and the PrometheusRule, each only if the config asks for it. `trustHoldsUntil`: see `clusterAlerts`. */
export function renderMonitoring(spec: EtcdSpec, trustHoldsUntil?: string): KubeObject[] {
  const { podMonitor, rules } = spec.monitoring ?? {};
  return [
    ...(podMonitor ? [memberMonitor(spec, podMonitor)] : []),
    ...(rules ? [memberRules(spec, rules, trustHoldsUntil)] : []),
  ];
}

/** Makes the Prometheus Operator evaluate alerts about the cluster. */
function memberRules(spec: EtcdSpec, { labels: added }: RulesSpec, trustHoldsUntil: string | undefined): KubeObject {
  return synthesize(spec, "rules", {
    ...PROMETHEUS_RULE,
    metadata: { name: spec.name, namespace: spec.namespace, labels: { ...added, ...labels(spec, "member") } },
    spec: {
      groups: [
        { name: "etcd", rules: memberAlerts(spec) },
        { name: "pulumi-etcd", rules: clusterAlerts(spec, trustHoldsUntil) },
      ],
    } satisfies IPrometheusRule["spec"],
  });
}
