import type { EtcdSpec } from "../../config";
import type { Cluster } from "../cluster";
import type { Ports } from "../ports";
import { type PlanSummary, printWarnings, summarizePlan, summaryLines } from "../summary";
import { type ComingUpdate, type Findings, warnOfKnownBugs } from "../update";
import type { DriverPorts } from "./access";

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
