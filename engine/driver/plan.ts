import {
  accessAfter,
  certificateLines,
  changeLines,
  chosenFlags,
  defaultQuota,
  diffSpecs,
  type EtcdSpec,
  fittingQuota,
  keyName,
  quantityValue,
  showingUnknown,
} from "../../config";
import type { Cluster } from "../cluster";
import {
  type Cost,
  costLine,
  costOf,
  type Lockout,
  leaseRisks,
  lossLines,
  rollingRestartsIn,
  stepLines,
} from "../plan";
import type { Ports } from "../ports";
import { type ComingUpdate, type Findings, warnOfKnownBugs } from "../update";
import type { DriverPorts, PlanReport } from "./access";
import { httpPortNotes, httpPortRisks } from "./http-port-lines";
import { isRollback, lowerGenerationNotes, type NamedCas } from "./rollback";

/** The preview of one cluster: the plan of all its resources, and the cost. */
export interface PlanSummary extends Findings {
  cost: Cost;
  isRollback?: boolean;
}

interface PlanRequest extends Omit<ComingUpdate, "steps"> {
  /** An update reports its steps one by one, so only a preview prints the plan. */
  isPreview: boolean | undefined;
  /** The spec with a placeholder for each value that the preview has assumed. */
  sketch?: EtcdSpec | undefined;
  /** See `isRollback`. */
  lastCas?: NamedCas | undefined;
}

/** Reports the plan of a whole update, with its warnings and its cost. */
export async function reportPlan(
  cluster: Cluster<DriverPorts<Ports>>,
  found: Findings,
  { isPreview, sketch, lastCas, ...update }: PlanRequest,
): Promise<PlanSummary> {
  const { ports, spec } = cluster;
  const summary = summarizePlan(found, update.previous, spec);
  printWarnings(ports.report, summary);
  await warnOfKnownBugs(cluster, { ...update, steps: summary.steps });
  if (!isPreview) return summary;
  const shown = { ...summary, isRollback: isRollback(summary.steps, update.previous, spec, lastCas) };
  ports.report.plan(summaryLines(shown, update.previous, spec, sketch), summary.steps);
  return summary;
}

/** Adds the cost, and the warnings about who can connect. */
export function summarizePlan(plan: Findings, previous: EtcdSpec | undefined, spec: EtcdSpec): PlanSummary {
  const warnings = [...(plan.warnings ?? []), ...accessAfter(previous, spec).warnings];
  const cost = costOf(plan.steps, plan.lockouts);
  return { ...plan, warnings, cost: plan.isPartial ? { ...cost, mayBeMore: true } : cost };
}

/** Config keys that can lock out clients in ways that a preview does not check. */
const UNJUDGED =
  /^(auth|networkPolicy|service(?!\.(stable(Peers|Endpoints)|labels))|migrate|extraArgs|tls\..*\.commonName)\b/;

/**
 * The text of the preview: who is affected, what changes, the steps in order, and the cost. `sketch`: see
 * `AwaitingInputs`.
 */
export function summaryLines(
  plan: PlanSummary,
  previous: EtcdSpec | undefined,
  spec: EtcdSpec,
  sketch = spec,
): string[] {
  const changes = previous ? changeLines(previous, sketch).map(showingUnknown) : [];
  const access = [...accessAfter(previous, spec).notes, ...httpPortNotes(previous, spec)];
  if (changes.length + plan.steps.length === 0) return [...access, ...plan.notes];
  const cost = costLine(plan.steps, plan.lockouts, plan.outage !== undefined);
  const notes = [...plan.notes, ...quotaNotes(previous, spec), ...lowerGenerationNotes(plan.steps, previous, spec)];
  return [
    `Plan: ${headline(plan)}`,
    ...section("Data:", lossLines(plan.steps)),
    ...section("Clients:", [...clientLines(plan, previous, sketch), ...access]),
    ...section("Config:", changes),
    ...(previous ? certificateLines(previous, spec) : []),
    ...section("Steps:", stepLines(plan.steps)),
    ...section("Notes:", [...(cost ? [cost] : []), ...notes]),
  ];
}

/** Larger volumes restart no member, so they do not raise a quota that was made to fit the smaller ones. */
function quotaNotes(previous: EtcdSpec | undefined, spec: EtcdSpec): string[] {
  const [quota, fitting = "2Gi"] = [defaultQuota(spec), fittingQuota(spec.storage.size)];
  if (!previous || previous.storage.size === spec.storage.size || !quota) return [];
  const raise = `To use the larger volumes, set ${keyName("settings.quota")} to ${fitting}, which restarts the members`;
  return quantityValue(quota)! < quantityValue(fitting)! ? [`the quota stays at ${quota}. ${raise}`] : [];
}

function section(title: string, lines: string[]): string[] {
  return lines.length > 0 ? [title, ...lines.map((line) => `  ${line}`)] : [];
}

function headline({ steps, cost, isRebuild, isRollback }: PlanSummary): string {
  if (isRebuild || steps.some(({ kind }) => kind === "start-over")) return "the cluster is created again";
  const all = rollingRestartsIn(steps);
  const count = all.filter(([first]) => first!.rolling.reason !== "repair").length;
  // A member that is running between two crashes has no restart step yet.
  const isRepair = steps.some((step) => step.during === "rolling-restart" && step.rolling.reason === "repair");
  const restarts = `${count} rolling restart${count > 1 ? "s" : ""}`;
  const then = count > 0 ? `, then ${restarts}` : "";
  const parts = [
    ...(cost.replacesData
      ? ["the data is replaced"]
      : cost.passes > all.length
        ? ["members are stopped or replaced"]
        : []),
    ...(isRepair ? [`a repair${then}`] : count > 0 ? [restarts] : []),
    ...(cost.mayBeMore ? ["the update may need restarts that the preview cannot predict"] : []),
  ];
  const work = parts.join("; ") || "no member restarts";
  return isRollback ? `a rollback of the unfinished CA rotation; ${work}` : work;
}

function clientLines(plan: PlanSummary, previous: EtcdSpec | undefined, spec: EtcdSpec): string[] {
  const { steps, cost, outage, lockouts = [] } = plan;
  const restarted = steps.flatMap((step) => (step.kind === "restart-application" ? step.application : []));
  const isAnyLikely = outage !== undefined || lockouts.some(isLikely);
  const risks = [
    ...(outage ? [outage] : []),
    ...lockouts.flatMap(({ summary, besideOthers = summary, advice }) => [
      isAnyLikely ? besideOthers : summary,
      ...(advice ? [`  ${advice}`] : []),
    ]),
    ...(previous ? configRisks(previous, spec) : []),
    ...httpPortRisks(plan, previous),
    ...(cost.replacesData ? ["all clients lose the writes that are newer than the restored data"] : []),
    ...(cost.pausesWrites ? ["all clients must wait or retry while writes pause"] : []),
  ];
  const nobody =
    cost.mayBeMore || plan.warnings?.length ? "no client is known to lose access" : "no client loses access";
  const awaitsClients =
    spec.tls?.pauseCAChange && previous?.tls && steps.some(({ kind }) => kind === "add-ca" || kind === "drop-ca");
  const keepsOld =
    !lockouts.some((each) => isLikely(each) && each.kind !== "tokens") &&
    steps.some(({ kind }) => kind === "await-serving");
  return [
    ...(risks.length === 0 && previous ? [nobody] : risks),
    ...leaseRisks(steps),
    ...(previous ? historyLines(previous, spec) : []),
    ...(restarted.length > 0 ? [`the update restarts ${[...new Set(restarted)].join(", ")}`] : []),
    ...(awaitsClients
      ? [`clients must load both CAs and their new certificate before you remove ${keyName("tls.pauseCAChange")}`]
      : keepsOld && previous?.tls?.rotate !== spec.tls?.rotate
        ? ["clients must load their new certificate before the old one expires"]
        : []),
  ];
}

/** Explains the consequences of turning auto-compaction on or off. */
function historyLines(previous: EtcdSpec, spec: EtcdSpec): string[] {
  const [before, after] = [previous, spec].map((each) => chosenFlags(each)["auto-compaction-retention"]);
  if (before !== undefined && after === undefined)
    return ["etcd keeps its whole history from now on, which fills the quota unless a client compacts it"];
  const { mode, retention = "" } = spec.settings?.autoCompaction ?? {};
  if (mode !== "periodic" || before !== undefined) return [];
  const age = /^\d+$/.test(retention) ? `${retention}h` : retention;
  return [`clients can no longer read or watch revisions that are older than ${age}`];
}

function isLikely({ kind, besideOthers }: Lockout): boolean {
  return besideOthers === undefined && kind !== "unseen";
}

function configRisks(previous: EtcdSpec, spec: EtcdSpec): string[] {
  const changes = diffSpecs(previous, spec).filter(
    // Adding or removing a certificate does not rename a user.
    ({ path, old, new: next }) =>
      !path.startsWith("tls.") ||
      (previous.tls && spec.tls && (!path.endsWith("commonName") || (path.includes("[client") && old && next))),
  );
  const keys = new Set(
    changes
      .filter(({ path }) => !isMereAnnotation(path, spec))
      .flatMap(({ path }) => UNJUDGED.exec(path)?.[0].replace(/.*\]\./, "") ?? []),
  );
  return keys.size > 0 ? [`check that your clients work with the change of ${[...keys].join(", ")}`] : [];
}

/** Cloud providers configure a load balancer through prefixed annotations, which can change its address or exposure. */
function isMereAnnotation(path: string, { service }: EtcdSpec): boolean {
  return path.startsWith("service.annotations") && !(service?.type === "LoadBalancer" && path.includes("/"));
}

/** Prints the warnings, starting with loss of access. */
export function printWarnings(
  report: Pick<PlanReport, "warn">,
  { warnings = [], lockouts = [] }: Pick<Findings, "warnings" | "lockouts">,
): void {
  for (const line of new Set([...lockouts.flatMap(({ warning }) => warning ?? []), ...warnings])) report.warn(line);
}
