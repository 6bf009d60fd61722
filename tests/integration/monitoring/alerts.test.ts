import { parseSpec } from "../../../config";
import { renderMonitoring } from "../../../manifests";
import { describeWithPrometheus, promtool } from "./prometheus";

const DAY = 86_400;

describeWithPrometheus("alerts about metrics of", () => {
  const { spec } = parseSpec({
    ...{ name: "db", namespace: "orders", replicas: 3, tls: { issuerRef: { name: "ca" } } },
    backup: { schedule: "0 * * * *" },
    monitoring: { podMonitor: {}, rules: {} },
  });
  const [, rule] = renderMonitoring(spec, String(20 * DAY));

  /** The severities that fire at some times. Times begin at 0. */
  const expectAlerts = (
    alert: string,
    series: Record<string, string>,
    interval: string,
    at: Record<string, string[]>,
  ) => {
    const test = {
      interval,
      input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
      promql_expr_test: Object.entries(at).map(([time, severities]) => ({
        expr: `count by (severity) (ALERTS{alertname="${alert}",alertstate="firing",job="orders/db"})`,
        eval_time: time,
        exp_samples: severities.map((severity) => ({ labels: `{severity="${severity}"}`, value: 1 })),
      })),
    };
    expect(promtool(rule!, test)).toBe("");
  };

  const up = (pod: string) => `up{job="orders/db",namespace="orders",pod="${pod}",instance="${pod}:2381"}`;

  test("members, also of those without a pod", () => {
    const series = { [up("db-0")]: "1x60", [up("db-1")]: "1x30 _x30" };
    expectAlerts("etcdMembersMissing", series, "1m", { "5m": [], "15m": ["warning"], "40m": ["critical", "warning"] });
    expectAlerts("etcdMembersMissing", { [up("another")]: "_x60" }, "1m", { "15m": ["critical", "warning"] });
  });

  test("kube-state-metrics: an update that was interrupted", () => {
    const labels = '{namespace="orders",statefulset="db"}';
    const series = {
      [`kube_statefulset_replicas${labels}`]: "3x300",
      [`kube_statefulset_status_replicas_updated${labels}`]: "3x100 1x100 3x100",
    };
    expectAlerts("etcdUpdateUnfinished", series, "1m", { "90m": [], "130m": [], "180m": ["warning"], "250m": [] });
  });

  test("kube-state-metrics: snapshots that stop, or never succeed", () => {
    const labels = '{namespace="orders",cronjob="db"}';
    const created = { [`kube_cronjob_created${labels}`]: "0x300" };
    const succeeded = { ...created, [`kube_cronjob_status_last_successful_time${labels}`]: "_x60 3600x59 7200x180" };
    expectAlerts("etcdBackupOverdue", created, "1m", { "110m": [], "140m": ["warning"] });
    expectAlerts("etcdBackupOverdue", succeeded, "1m", { "140m": [], "260m": ["warning"] });
  });

  test.each(["exported_namespace", "namespace"])("cert-manager, with the label %s", (label) => {
    const renewal = (name: string) =>
      `certmanager_certificate_renewal_timestamp_seconds{${label}="orders",name="${name}"}`;
    const series = { [renewal("db-server-cert")]: "3600x300", [renewal("another")]: "60x300" };
    expectAlerts("etcdCertificateNotRenewed", series, "1m", { "110m": [], "140m": ["critical"] });
  });

  test("nobody: the date of the next update is part of the alert", () => {
    expectAlerts("etcdUpdateDue", {}, "1h", { "5d": [], "7d": ["warning"], "18d": ["critical", "warning"] });
  });
});
