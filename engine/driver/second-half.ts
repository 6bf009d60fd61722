import type { EtcdSpec } from "../../config";
import { isGone as hasNoObject } from "../checks";
import { Cluster, early, type KubeCluster } from "../cluster";
import { forgetCluster, withLiveBackupClaim } from "../data";
import { withLiveMigration } from "../operations/migrate";
import { recordedText } from "../plan";
import type { KubePorts } from "../ports";
import { readPodDefaults } from "../restarts";
import {
  type Findings,
  joinHalves,
  type Outcome,
  type Preview,
  previewReadOnly,
  previewRollout,
  type RolloutRequest,
  runRollout,
  warnOfKnownBugs,
  withoutMember,
} from "../update";
import type { DriverPorts } from "./access";
import { type PlanSummary, reportPlan } from "./plan";
import { type ComingRenewals, type LastCertificates, renewalsOf } from "./renewals";
import { namedCas } from "./rollback";

/* The second half of an update on Kubernetes, for a driver that runs it apart from the first. */

type PodDefaults = Awaited<ReturnType<typeof readPodDefaults>>["now"];

export interface Request extends RolloutRequest {
  /** The spec of the last update; absent if the cluster is new. */
  last: EtcdSpec | undefined;
  /** See `identity.Facts`. */
  remakesBackupClaim?: boolean | undefined;
}

interface Checking {
  /** What the check of the first half has found. */
  first: Findings | undefined;
  isPreview: boolean | undefined;
  isReadOnly: boolean;
  /** See `reportPlan`. */
  sketch: EtcdSpec | undefined;
  /** The trust bundle that the last finished update has led to, PEM. */
  lastCas: string | undefined;
  /** The ID of a learner that the update removes before this half. */
  learner: string | undefined;
  /** The fingerprints that the driver has stored, and those that it will store. */
  leaves: [last: LastCertificates["leaves"], next: LastCertificates["leaves"]];
}

export interface Plan {
  own: Preview;
  /** Both halves. */
  whole: PlanSummary & Pick<Preview, "tokens">;
  wholePlan: string[];
  renewals: ComingRenewals;
  /** As they are after the update. */
  podDefaults: PodDefaults;
  workloadUid: string | undefined;
}

/** Plans this half, and reports the plan of the whole update. Throws `Refusal`. */
export async function check(ports: DriverPorts, request: Request, checking: Checking): Promise<Plan> {
  const { spec, last } = request;
  const { first, isPreview, sketch, leaves } = checking;
  const cluster = new Cluster(ports, spec);
  const defaults = early(readPodDefaults(cluster));
  const preview = checking.isReadOnly ? previewReadOnly : previewRollout;
  const own = await preview(
    withoutMember(ports, checking.learner),
    { ...request, isRepair: first?.isRepair },
    await previousOf(cluster, request),
  );
  const joined = joinHalves(first, own);
  const lastCas = namedCas(checking.lastCas);
  const summary = await reportPlan(cluster, joined, { previous: last, isPreview, sketch, lastCas });
  const { steps } = summary;
  const getsNewTemplate = steps.some(({ kind }) => kind === "template" || kind === "start-over");
  return {
    own,
    whole: { ...summary, tokens: own.tokens },
    wholePlan: steps.map(recordedText),
    renewals: renewalsOf({ spec: last, leaves: leaves[0] }, { spec, leaves: leaves[1] }, steps, own.trustRevision),
    podDefaults: (await defaults)[getsNewTemplate ? "next" : "now"],
    workloadUid: (await cluster.workload())?.uid,
  };
}

/** What a preview can say while prerequisites are missing. */
export function checkWithoutPlan(ports: DriverPorts, spec: EtcdSpec, previous: EtcdSpec | undefined): Promise<void> {
  return warnOfKnownBugs(new Cluster(ports, spec), { previous, steps: [] });
}

export async function run(
  ports: KubePorts,
  request: Request,
): Promise<Outcome & { endedAt: number } & Pick<Plan, "podDefaults" | "workloadUid">> {
  const cluster = new Cluster(ports, request.spec);
  const outcome = await runRollout(ports, request, await previousOf(cluster, request));
  const endedAt = ports.clock.now();
  const [{ now: podDefaults }, workload] = await cluster.retry("the workload to be read", () =>
    Promise.all([readPodDefaults(cluster), cluster.workload()]),
  );
  return { ...outcome, endedAt, podDefaults, workloadUid: workload?.uid };
}

/** Whether the workload and all its surrounding objects are gone. */
export function isGone(ports: KubePorts, spec: EtcdSpec): Promise<boolean> {
  return hasNoObject(new Cluster(ports, spec));
}

/** Deletes what the engine has stored for a cluster whose workload is gone. */
export function forget(ports: KubePorts, spec: EtcdSpec): Promise<void> {
  return forgetCluster(new Cluster(ports, spec));
}

async function previousOf(cluster: KubeCluster, { last, remakesBackupClaim }: Request): Promise<EtcdSpec | undefined> {
  return withLiveMigration(cluster, await withLiveBackupClaim(cluster, last, remakesBackupClaim));
}
