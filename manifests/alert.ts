import type { EtcdSpec } from "../config";
import { jobOf } from "./pod-monitor";

/** An alert of a PrometheusRule. */
export interface Alert {
  alert: string;
  expr: string;
  for: string;
  labels: Record<string, string>;
  annotations: { summary: string; description: string; runbook: string };
}

interface Condition {
  expr: string;
  for: string;
  summary: string;
  description: string;
}

/** Users route and silence by `alert` and `severity`, so neither may change after a release. */
export function alertOf(
  spec: EtcdSpec,
  alert: string,
  severity: string,
  { expr, for: duration, summary, description }: Condition,
): Alert {
  const job = jobOf(spec);
  // A path in the package. As `runbook_url`, receivers would render it as a dead link.
  const runbook = `docs/recovery.md#${alert.toLowerCase()}`;
  return {
    alert,
    expr,
    for: duration,
    labels: { severity, namespace: spec.namespace, job },
    // Many receivers show only the description.
    annotations: { summary, description: `${job}: ${description} See ${runbook} in pulumi-etcd.`, runbook },
  };
}
