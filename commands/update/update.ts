import { CodedError, classify, describeProblem, type EtcdSpec, same } from "../../config";
import { digestOf, requestsOf } from "../../construct/lock";
import { type LockedSource, wantedConfig } from "../../construct/locked-cluster";
import {
  type AskedUpdate,
  access,
  Cluster,
  FatalError,
  type Finish,
  overriding,
  previewUpdate,
  rememberRequests,
  runUpdate,
  type UpdatePlan,
  withLease,
} from "../../engine/driver";
import { markVolumesWithData } from "./adoption";
import { GITOPS, gitOpsPort, type LockedObjects } from "./gitops-port";
import { applierOf, objectLines } from "./objects";
import { Pipeline } from "./pipeline";
import type { Operator, UpdatePorts } from "./ports";
import { readRecord } from "./record";
import { assertStorable } from "./record-size";
import { findStart, type Start } from "./start";

export interface UpdateOptions {
  isPreview?: boolean | undefined;
  /** Whether a lock file that is missing, damaged or out of date is written from the cluster. */
  writesLock?: boolean | undefined;
  /** Whether a cluster without any data starts empty. */
  startsEmpty?: boolean | undefined;
}

/**
 * Shows the plan for one cluster, asks for confirmation, and applies it. Returns whether there was anything to do. As in
 * Pulumi, an outage that is near counts, too.
 */
export async function update(
  ports: UpdatePorts,
  operator: Operator,
  source: LockedSource,
  { isPreview = false, writesLock = false, startsEmpty = false }: UpdateOptions = {},
): Promise<boolean> {
  const { report } = ports;
  const found = await findStart(ports, operator, source, writesLock);
  const { spec, warnings } = wantedConfig(source, found.record.finished);
  // Throws for changes that no update can make.
  classify(found.record.finished, spec);
  assertStorable(found.record, spec);
  report.plan([`etcd cluster ${spec.namespace}/${spec.name} at ${operator.server}`]);
  for (const warning of warnings) report.warn(describeProblem(warning));
  const [hasOther, isReadOnly] = await Promise.all([
    access.warnOfOtherUpdate(ports, spec),
    isPreview && access.mayOnlyRead(ports, spec.namespace),
  ]);
  const isBehind = found.rewrite !== undefined || found.unapplied.length > 0 || found.isUnmarked || isUnfinished(found);
  if (isBehind) report.plan(catchUpLines(found));
  if (isBehind && isPreview) return true;
  const start = isBehind ? await catchUp(ports, operator, spec, found) : found;
  const asked = { spec, owner: GITOPS, startsEmpty, earlier: start.stored ? [] : requestsOf(start.lock) };
  const plan = await showPlan(ports, asked, start, { isReadOnly, isLastCheck: !isPreview });
  if (isPreview) return plan.hasWork || plan.outages.length > 0;
  const { outages, due } = plan.hasWork
    ? await carryOut(ports, operator, asked, start, hasOther ? undefined : plan)
    : { ...plan, due: undefined };
  if (plan.hasWork || isBehind) operator.finished?.(due);
  // A scheduled run must alert somebody.
  if (outages.length > 0) throw new CodedError(outages[0]!.code, outages.map(({ text }) => text).join("\n"));
  return plan.hasWork || isBehind;
}

/** The warnings follow the plan, where a terminal shows them next to the question. */
async function showPlan(
  ports: UpdatePorts,
  asked: AskedUpdate,
  start: Start,
  mode: { isReadOnly: boolean; isLastCheck: boolean },
): Promise<UpdatePlan> {
  const { spec } = asked;
  const refuse = (): Promise<never> => Promise.reject(new Error("a preview must not write"));
  const reading = { lock: start.lock, record: start.record, put: refuse, restore: refuse, note: refuse };
  const warnings: string[] = [];
  const report = overriding(ports.report, { warn: (line) => void warnings.push(line) });
  const lines = objectLines(spec, start.objects);
  const own = { lines, hasWork: lines.length > 0 || !same(start.lock.spec, spec) };
  const request = { ...asked, ...mode, state: start.record, isFirst: start.lock.serial === 0, own };
  return previewUpdate({ ...forEngine(access.viewOf(ports), spec, reading), report }, request).finally(() => {
    for (const line of warnings) ports.report.warn(line);
  });
}

async function carryOut(
  ports: UpdatePorts,
  operator: Operator,
  asked: AskedUpdate,
  start: Start,
  plan: UpdatePlan | undefined,
): Promise<Finish> {
  const { spec } = asked;
  const wasAsked = await operator.confirm();
  ports.report.plan(["Updating:"]);
  return withPipeline(ports, operator, spec, start, (guarded, pipeline) => {
    const clock = overriding(guarded.clock, { paused: () => pipeline.pausedMs });
    const piped = forEngine({ ...guarded, clock }, spec, pipeline);
    return runUpdate(piped, asked, applierOf(spec, pipeline), wasAsked ? undefined : plan);
  });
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
    ...(start.isUnmarked ? ["  mark the volumes on which the members run"] : []),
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
  return withLease(
    { ...ports, kube: access.labellingPort(ports.kube, spec) },
    spec,
    operator.holder,
    async (guarded) => {
      if (!same(await readRecord(guarded.kube, spec), start.stored))
        throw new FatalError(
          "ETCD_UPDATE_LOCKED",
          "another update has changed the cluster since this plan. Pull its commits, and run the update again",
        );
      if (!start.stored) await rememberRequests(new Cluster(guarded, spec), requestsOf(start.lock));
      return run(guarded, new Pipeline(guarded, operator, spec, start));
    },
  );
}

function forEngine(ports: UpdatePorts, spec: EtcdSpec, locked: LockedObjects): UpdatePorts {
  const { view } = ports;
  return {
    ...ports,
    kube: gitOpsPort(ports.kube, spec, locked),
    ...(view && { view: () => forEngine(view(), spec, locked) }),
  };
}
