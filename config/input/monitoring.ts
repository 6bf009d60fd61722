import { type Check, flag, section, text } from "../fields";
import { labels } from "./metadata";

const INTERVAL: Check<string> = {
  test: (v) => v !== "" && /^(\d+h)?(\d+m)?(\d+s)?(\d+ms)?$/.test(v),
  rule: "must be a duration of Prometheus, in whole numbers",
  fix: "Write a duration such as `30s` or `1m`",
};

/** What makes a monitoring system read the members' metrics, and alert. */
export const monitoring = section({
  tls: flag()
    .optional()
    .describe(
      "Whether members also serve their metrics over TLS, on port 2382, with the server certificate and the rules for clients of port 2379. The PodMonitor then uses this port, with the certificate `metrics-exporter`. It needs `tls`. Changing it restarts the members one at a time. Default: false.",
    ),
  podMonitor: section({
    labels: labels().optional().describe("Additional labels, by which your Prometheus selects its PodMonitors."),
    interval: text(INTERVAL).optional().describe("How often the metrics are read. Default: that of your Prometheus."),
  })
    .optional()
    .describe(
      "Creates a PodMonitor (monitoring.coreos.com/v1) for the members' metrics. `podMonitor: {}` uses every default. The Prometheus Operator must be installed.",
    ),
  rules: section({
    labels: labels().optional().describe("Additional labels, by which your Prometheus selects its rules."),
  })
    .optional()
    .describe(
      "Creates a PrometheusRule (monitoring.coreos.com/v1) with alerts. `rules: {}` uses every default. It needs `podMonitor`.",
    ),
});
