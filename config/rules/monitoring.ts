import { type ConfigProblem, problem } from "../problems";
import { certificateOf } from "../source";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";

/** `monitoring` settings that would leave Prometheus unable to scrape the members, or the alerts without metrics. */
export function* monitoringProblems({ monitoring, tls }: EtcdSpec): Iterable<ConfigProblem> {
  if (monitoring?.rules && !monitoring.podMonitor) {
    const rule = `needs ${keyName("monitoring.podMonitor")}: the alerts use the metrics that Prometheus reads through it`;
    yield problem("monitoring.rules", undefined, rule, "Add `podMonitor: {}`, or remove the key");
  }
  if (!monitoring?.tls) return;
  if (!tls) {
    const rule = `needs ${keyName("tls")}: without it, members have no certificate`;
    yield problem("monitoring.tls", true, rule, `Add ${keyName("tls")}, or remove the key`);
  } else if (monitoring.podMonitor && tls.client.auth === "required" && !certificateOf(tls, "metrics-exporter")) {
    const rule = "needs a certificate for Prometheus, because members refuse clients without one";
    const fix = tls.secrets
      ? `Name its Secret in ${keyName("tls.secrets.metrics-exporter")}`
      : `Add \`{ alias: metrics-exporter }\` to ${keyName("tls.certificates")}`;
    yield problem("monitoring.tls", true, rule, fix);
  }
}
