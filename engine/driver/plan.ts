import type { EtcdSpec } from "../../config";
import { type Cluster, runningUpdate } from "../cluster";
import type { Named, Ports } from "../ports";
import { type PlanSummary, printWarnings, summarizePlan, summaryLines } from "../summary";
import { type ComingUpdate, type Findings, warnOfKnownBugs } from "../update";
import type { DriverPorts } from "./ports";

interface PlanRequest extends Omit<ComingUpdate, "steps"> {
  /** An update reports its steps one by one, so only a preview prints the plan. */
  isPreview: boolean | undefined;
  /** The spec with a placeholder for each value that the preview has assumed. */
  sketch?: EtcdSpec | undefined;
  /** In an update: the steps and lockouts that are left, if its first half has already warned of the others. */
  left?: Pick<Findings, "steps" | "lockouts">;
}

/** Reports the plan of a whole update, with its warnings and its cost. */
export async function reportPlan(
  cluster: Cluster<DriverPorts<Ports>>,
  found: Findings,
  { isPreview, sketch, left, ...update }: PlanRequest,
): Promise<PlanSummary> {
  const { ports, spec } = cluster;
  const summary = summarizePlan(found, update.previous, spec);
  printWarnings(ports.report, isPreview ? summary : { ...summary, ...left }, isPreview);
  await warnOfKnownBugs(cluster, { ...update, steps: summary.steps });
  if (isPreview) ports.report.plan(summaryLines(summary, update.previous, spec, sketch), summary.steps);
  return summary;
}

/** Call this before the checks, which may refuse a cluster that is in the middle of an update. Returns whether it warned. */
export async function warnOfOtherUpdate(ports: Ports, cluster: Named): Promise<boolean> {
  const holder = await runningUpdate(ports, cluster);
  if (holder === undefined) return false;
  ports.report.warn?.(
    `another update is running (${holder}). This preview starts from the cluster as it is now, so its steps may finish or undo that update, and its errors may be temporary. Preview again when it has ended`,
  );
  return true;
}
