import { type BackupSpec, certificateName, type EtcdSpec, ownCertificates, terms } from "../config";
import { type Alert, alertOf } from "./alert";
import { oldestBackupSeconds } from "./backup";
import { jobOf } from "./pod-monitor";

const HOUR = 3600;
const DAY = 24 * HOUR;

/**
 * Alerts that depend on the cluster's config. `trustHoldsUntil`: the Unix time at which members and clients stop
 * trusting each other unless an update runs; undefined if unknown.
 */
export function clusterAlerts(spec: EtcdSpec, trustHoldsUntil: string | undefined): Alert[] {
  return [
    ...missingMembers(spec),
    ...(spec.workload.kind === "StatefulSet" ? [unfinishedUpdate(spec)] : []),
    ...(spec.tls?.issuerRef ? [lateCertificates(spec)] : []),
    ...(spec.backup ? [overdueBackup(spec, spec.backup)] : []),
    ...(spec.tls && trustHoldsUntil !== undefined ? dueUpdate(spec, trustHoldsUntil) : []),
  ];
}

/** These also fire if no member has a pod, and Prometheus has no metrics for the cluster. */
function missingMembers(spec: EtcdSpec): Alert[] {
  const { replicas } = spec;
  const missing = `${replicas} - (sum(up{job="${jobOf(spec)}"}) or vector(0))`;
  const tolerated = Math.ceil(replicas / 2) - 1;
  const alert = (severity: string, more: number, duration: string) =>
    alertOf(spec, "etcdMembersMissing", severity, {
      expr: `${missing} > ${more}`,
      for: duration,
      summary: "Members are down, or Prometheus cannot scrape them.",
      description: `{{ $value }} of ${replicas} members are missing. The cluster tolerates the loss of ${tolerated}.`,
    });
  return [alert("warning", 0, "10m"), alert("critical", tolerated, "3m")];
}

/** An update restarts every member within minutes. Members differ for longer only if it was interrupted. */
function unfinishedUpdate(spec: EtcdSpec): Alert {
  const selector = `{namespace="${spec.namespace}",statefulset="${spec.name}"}`;
  return alertOf(spec, "etcdUpdateUnfinished", "warning", {
    expr: `kube_statefulset_replicas${selector} - kube_statefulset_status_replicas_updated${selector} > 0`,
    for: "1h",
    summary: "An update of the cluster was interrupted.",
    description: `{{ $value }} members still have their old settings. Run \`${terms().update}\` to finish the update.`,
  });
}

/** cert-manager's own metrics. The label is `exported_namespace` unless Prometheus honours the labels of its targets. */
function lateCertificates(spec: EtcdSpec): Alert {
  const names = ownCertificates(spec.tls).map(({ alias }) => certificateName(spec, alias));
  const renewal = ["exported_namespace", "namespace"]
    .map(
      (label) =>
        `certmanager_certificate_renewal_timestamp_seconds{${label}="${spec.namespace}",name=~"${names.join("|")}"}`,
    )
    .join(" or ");
  return alertOf(spec, "etcdCertificateNotRenewed", "critical", {
    expr: `time() - ((${renewal}) > 0) > ${HOUR}`,
    for: "10m",
    summary: "cert-manager has not renewed a certificate.",
    description:
      "The Certificate {{ $labels.name }} should have been renewed {{ $value | humanizeDuration }} ago. When it expires, members will reject it. `kubectl describe` shows why it has not been issued.",
  });
}

/** Before the first snapshot, the age is measured from the creation of the CronJob. */
function overdueBackup(spec: EtcdSpec, backup: BackupSpec): Alert {
  const selector = `{namespace="${spec.namespace}",cronjob="${spec.name}"}`;
  const last = `(kube_cronjob_status_last_successful_time${selector} or kube_cronjob_created${selector})`;
  return alertOf(spec, "etcdBackupOverdue", "warning", {
    expr: `time() - ${last} > ${oldestBackupSeconds(backup)}`,
    for: "10m",
    summary: "Snapshots are failing or not being taken.",
    description:
      "The last good snapshot is {{ $value | humanizeDuration }} old. `kubectl get jobs` and the logs of their pods show why.",
  });
}

/** The date comes from the last update or refresh. The alert warns as early as a preview does. */
function dueUpdate(spec: EtcdSpec, trustHoldsUntil: string): Alert[] {
  const alert = (severity: string, days: number) =>
    alertOf(spec, "etcdUpdateDue", severity, {
      expr: `vector(${trustHoldsUntil}) - time() < ${days * DAY}`,
      for: "10m",
      summary: "The cluster needs an update, or its members and clients will stop trusting each other.",
      description: `Trust expires in {{ $value | humanizeDuration }}. Run ${terms().reapply} before then; its preview says why.`,
    });
  return [alert("warning", 14), alert("critical", 3)];
}
