import { CodedError, classify, describeProblem, type EtcdSpec, same } from "../../config";
import { digestOf } from "../../construct/lock";
import { type LockedSource, wantedConfig } from "../../construct/locked-cluster";
import { Cluster, FatalError, labellingPort, overriding, runningUpdate, withLease } from "../../engine";
import { markVolumesWithData } from "./adoption";
import { carryOut } from "./carry-out";
import { gitOpsPort, type LockedObjects } from "./gitops-port";
import { Pipeline } from "./pipeline";
import { showPlan } from "./plan";
import { type Operator, type UpdatePorts, viewOf } from "./ports";
import { readRecord } from "./record";
import { findStart, type Start } from "./start";

export interface UpdateOptions {
  isPreview?: boolean | undefined;
  /** Whether a lock file that is missing, damaged or out of date is written from the cluster. */
  writesLock?: boolean | undefined;
}

/** Shows the plan for one cluster, asks for confirmation, and applies it. Returns whether there was anything to do. */
export async function update(
  ports: UpdatePorts,
  operator: Operator,
  source: LockedSource,
  options: UpdateOptions = {},
): Promise<boolean> {
  const { report } = ports;
  const found = await findStart(ports, operator, source, options.writesLock === true);
  const { spec, warnings } = wantedConfig(source, found.record.finished);
  // Throws for changes that no update can make.
  classify(found.record.finished, spec);
  report.plan([`etcd cluster ${spec.namespace}/${spec.name} at ${operator.server}`]);
  for (const warning of warnings) report.warn(describeProblem(warning));
  const other = await runningUpdate(ports, spec);
  if (other !== undefined)
    report.warn(`another update is running (${other}), or has just been killed, so this plan may be out of date`);
  const isBehind = found.rewrite !== undefined || found.unapplied.length > 0 || isUnfinished(found);
  if (isBehind) report.plan(catchUpLines(found));
  if (isBehind && options.isPreview) return true;
  const start = isBehind ? await catchUp(ports, operator, spec, found) : found;
  const reading = { lock: start.lock, put: () => Promise.reject(new Error("a preview must not write")) };
  const plan = await showPlan(forEngine(viewOf(ports), spec, reading), spec, start);
  if (plan.hasWork && !options.isPreview) {
    const wasAsked = await operator.confirm();
    report.plan(["Updating:"]);
    await withPipeline(ports, operator, spec, start, async (guarded, pipeline) => {
      const clock = overriding(guarded.clock, { paused: () => pipeline.pausedMs });
      await carryOut(
        forEngine({ ...guarded, clock }, spec, pipeline),
        spec,
        pipeline,
        wasAsked || other ? undefined : plan,
      );
    });
  }
  // A scheduled run must alert somebody.
  if (plan.outages.length > 0 && !plan.hasWork && !options.isPreview)
    throw new CodedError("ETCD_OUTAGE_NEAR", plan.outages.join("\n"));
  return plan.hasWork || isBehind;
}

/** If the lock is not recorded yet, objects removed from it may still exist, and a plan must not rely on them. */
function isUnfinished({ lock, record }: Start): boolean {
  return digestOf(lock) !== digestOf(record.lock);
}

function catchUpLines(start: Start): string[] {
  const { rewrite, unapplied } = start;
  return [
    "Plan: first make the lock file and the cluster agree",
    ...(rewrite ? [`  ${rewrite}`] : []),
    ...(unapplied.length > 0 ? [`  apply ${unapplied.join(", ")}`] : []),
    ...(isUnfinished(start) ? ["  delete any objects that were removed from the lock file"] : []),
    "  then plan the rest of the update, which may restart members",
  ];
}

/**
 * Applies the lock file first, because the engine plans from the live objects, and the user's pipeline could apply the
 * file at any moment.
 */
async function catchUp(ports: UpdatePorts, operator: Operator, spec: EtcdSpec, start: Start): Promise<Start> {
  await operator.confirm();
  return withPipeline(ports, operator, spec, start, async (guarded, pipeline) => {
    if (!start.stored) await markVolumesWithData(new Cluster(guarded, start.record.finished));
    await pipeline.note({});
    if (start.rewrite) operator.writeLock(start.lock);
    await pipeline.deliver("apply the lock file", undefined, start.discarded);
    return { ...start, record: pipeline.record, stored: pipeline.record };
  });
}

/** Holds the cluster's Lease throughout, including while the user's pipeline runs. */
function withPipeline<T>(
  ports: UpdatePorts,
  operator: Operator,
  spec: EtcdSpec,
  start: Start,
  run: (guarded: UpdatePorts, pipeline: Pipeline) => Promise<T>,
): Promise<T> {
  return withLease({ ...ports, kube: labellingPort(ports.kube, spec) }, spec, operator.holder, async (guarded) => {
    if (!same(await readRecord(guarded.kube, spec), start.stored))
      throw new FatalError(
        "ETCD_UPDATE_LOCKED",
        "another update has changed the cluster since this plan. Pull its commits, and run the update again",
      );
    return run(guarded, new Pipeline(guarded, operator, spec, start));
  });
}

function forEngine(ports: UpdatePorts, spec: EtcdSpec, locked: LockedObjects): UpdatePorts {
  const { view } = ports;
  return {
    ...ports,
    kube: gitOpsPort(ports.kube, spec, locked),
    ...(view && { view: () => forEngine(view(), spec, locked) }),
  };
}
