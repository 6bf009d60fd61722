import { type Check, flag, section, text } from "../fields";
import { labels } from "./metadata";

const INTERVAL: Check<string> = {
  test: (v) => v !== "" && /^(\d+h)?(\d+m)?(\d+s)?(\d+ms)?$/.test(v),
  rule: "must be a Prometheus duration, in whole numbers",
  fix: "Write a duration such as `30s` or `1m`",
};

/** Metrics scraping and alerts. */
export const monitoring = section({
  tls: flag()
    .optional()
    .describe(
      "Whether members also serve their metrics over TLS, on port 2382, with the server certificate and the same client rules as port 2379. The PodMonitor then uses this port, with the `metrics-exporter` certificate. Requires `tls`. Changing it triggers a rolling restart. Default: false.",
    ),
  podMonitor: section({
    labels: labels().optional().describe("Additional labels, to match your Prometheus's PodMonitor selector."),
    interval: text(INTERVAL).optional().describe("Scrape interval. Default: Prometheus's global interval."),
  })
    .optional()
    .describe(
      "Creates a PodMonitor (monitoring.coreos.com/v1) for the members' metrics. `podMonitor: {}` uses the defaults. The Prometheus Operator must be installed.",
    ),
  rules: section({
    labels: labels().optional().describe("Additional labels, to match your Prometheus's rule selector."),
  })
    .optional()
    .describe(
      "Creates a PrometheusRule (monitoring.coreos.com/v1) with alerts. `rules: {}` uses the defaults. Requires `podMonitor`.",
    ),
});
