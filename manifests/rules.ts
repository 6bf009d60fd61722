import type { IPrometheusRule } from "@kubernetes-models/prometheus-operator/monitoring.coreos.com/v1";
import { ApiObject } from "cdk8s";
import type { Construct } from "constructs";
import type { EtcdSpec, RulesSpec } from "../config";
import { clusterAlerts } from "./alerts";
import { labels } from "./labels";
import { memberAlerts } from "./member-alerts";

export const PROMETHEUS_RULE = { apiVersion: "monitoring.coreos.com/v1", kind: "PrometheusRule" } as const;

/** Makes the Prometheus Operator evaluate alerts about the cluster. `trustHoldsUntil`: see `clusterAlerts`. */
export class MemberRules extends ApiObject {
  constructor(
    scope: Construct,
    id: string,
    spec: EtcdSpec,
    { labels: added }: RulesSpec,
    trustHoldsUntil: string | undefined,
  ) {
    super(scope, id, {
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
}
