import { type EtcdSpec, type PemLeaf, same, type TlsSpec } from "../../config";
import {
  type Cost,
  hasWork,
  prerequisites,
  secondHalf,
  secrets,
  unknownCost,
  withDestructive,
} from "../../engine/driver";
import type { LastOperation, WorkloadChange } from "../state/outputs";
import { declaredSpec, type RolloutSpec } from "../state/rollout-spec";
import { holder } from "./access";
import { announce } from "./announce";
import { claimOf, ifKnown, isUnknown, UNKNOWN } from "./base";
import { isReconnected } from "./connection";
import { type LastRun, lastRun } from "./last-run";
import type { ProviderPorts } from "./ports";
import type { KubeMethods } from "./read-only";
import type { Session } from "./session";
import type { HalfInputs } from "./trust-bundle";

interface RolloutInputs extends HalfInputs, LastRun {
  spec: RolloutSpec;
  /** The previous owner from which to adopt the cluster. */
  adopt?: string;
  /** The trust bundle as it will be at the end of the update, without old CAs, PEM. It comes from TrustBundle. */
  settled?: string;
  /**
   * Fingerprints of the certificates that cert-manager does not issue, by alias. In a preview, those being reissued are
   * unknown. A string means that the whole map is unknown.
   */
  leaves?: Record<string, string> | string;
  /** During a paused CA rotation: a server certificate from the previous `tls.ca`. A Pulumi secret. */
  formerLeaf?: PemLeaf;
  /** The spec of the last finished update, if it had a restore. It outlives this resource, which a refresh may remove. */
  lastRestore?: EtcdSpec;
  /** The steps of this rollout. Set by `check`, as are the fields below except `workloadChange`. */
  plan?: string[];
  operation?: LastOperation["operation"];
  /** The steps of both halves of the update: TrustBundle's, then this rollout's. */
  wholePlan?: string[];
  /** The cost of the whole plan. */
  cost?: Cost;
  /** The uid of the workload before the update. */
  workloadUid?: string | undefined;
  /** The uid of a workload whose members never formed a cluster, and which Pulumi must replace. */
  replacedWorkload?: string | undefined;
  /** Describes that replacement in words, for previews and policies. */
  replaces?: string | undefined;
  /** An output, set if this rollout created or deleted the workload itself instead of leaving that to Pulumi. */
  workloadChange?: WorkloadChange;
}

/** Restarts the members one at a time until they match the spec. */
export const rollout: KubeMethods<RolloutInputs> = {
  id: ({ spec }) => `${spec.namespace}/${spec.name}`,

  async check(ports, olds, news, session) {
    const [held, last] = [news.formerLeaf?.certificate, olds.formerLeaf?.certificate];
    await secrets.awaitValidity(ports, { news: [held], olds: [last], key: "tls.rotate", dryRun: news.dryRun });
    const declared = { ...news, spec: declaredSpec(news.spec) };
    const missing = await prerequisites.pending(ports, declared, (notes) => ports.report.plan(notes));
    if (missing.length === 0) return checkPlan(false, ports, olds, news, session);
    ports.report.plan(missing);
    await secondHalf.checkWithoutPlan(ports, declared.spec, olds.spec);
    return {};
  },

  // Skips the prerequisites, because a read-only account cannot tell a missing Secret from one that it may not read.
  checkReadOnly: (...call) => checkPlan(true, ...call),

  // With a saved plan, the update may only set values that the preview either predicted or marked as unknown.
  inputsWithoutPlan(olds, { adopt, spec, dryRun }) {
    const isRunning = olds.spec !== undefined || adopt !== undefined;
    const podDefaults = dryRun && !isRunning ? UNKNOWN : olds.spec?.podDefaults;
    return {
      ...(dryRun && { operation: UNKNOWN }),
      cost: unknownCost(isRunning),
      ...(!isUnknown(spec) && {
        spec: { ...spec, podDefaults, pausedFrom: olds.spec?.pausedFrom, revocations: olds.spec?.revocations },
      }),
    };
  },

  diff: differs,

  recall: (outputs, { previewsRestarts }) => (previewsRestarts ? [lastRun(outputs) ?? []].flat() : []),

  async apply(ports, olds, news, session) {
    const { tokens, startsOver } = session.whole ?? {};
    const found = { holder, planned: news.operation, firstRecord: session.firstRecord, tokens, startsOver };
    const { timeline, revocations, endedAt, podDefaults, workloadUid, ...outcome } = await secondHalf.run(ports, {
      ...requestOf(olds, news, session),
      ...found,
    });
    const record: LastOperation = { ...outcome, completedAt: new Date(endedAt).toISOString(), __timeline: timeline };
    const [deleted, created] = [news.workloadUid, workloadUid];
    const change = deleted !== created && { workloadChange: { deleted, created } };
    return { ...record, spec: { ...news.spec, podDefaults, revocations }, ...change };
  },

  /** After the cluster was deleted, a refresh removes this resource from the state, so that an update can recreate it. */
  async read(ports, outputs) {
    const { namespace, name } = outputs.spec;
    if (!(await secondHalf.isGone(ports, outputs.spec))) return outputs;
    ports.report.warn(
      `no object of the etcd cluster ${namespace}/${name} exists here, so the refresh removes it from the state; is this the right context? If not, run pulumi up in the right one, which adds the cluster back to the state`,
    );
    return undefined;
  },

  delete: (ports, { spec }) => secondHalf.forget(ports, spec),
};

/** Plans the rollout, and passes the plan to the user and to later resources. Returns the inputs derived from the plan. */
async function checkPlan(
  isReadOnly: boolean,
  ports: ProviderPorts,
  olds: Partial<RolloutInputs>,
  given: RolloutInputs,
  session: Session,
): Promise<object> {
  // The first half of an update is TrustBundle's. Its check has left its findings in the session.
  const { firstHalf } = session;
  // If TrustBundle only stores new credentials, a preview does not know its outputs, so reuse the last `settled`.
  const isIdle = firstHalf?.isIdle ?? session.keepsTrust;
  const isKept = isUnknown(given.settled) && isIdle && same(olds.spec?.tls, given.spec.tls);
  const news = { ...given, spec: declaredSpec(given.spec), ...(isKept && { settled: olds.settled }) };
  const request = { ...requestOf(olds, news, session), previousOfFirstHalf: firstHalf?.previous };
  const { own, whole, wholePlan, renewals, podDefaults, workloadUid } = await secondHalf.check(ports, request, {
    first: firstHalf,
    isPreview: news.dryRun,
    isReadOnly,
    sketch: news.sketch,
    lastCas: olds.settled,
    learner: session.previousLearner,
    leaves: [olds.leaves, news.leaves],
  });
  const { operation, plan, holdsServer, startsOver, trustRevision, revocations } = own;
  session.whole = { ...whole, startsOver: startsOver !== undefined };
  announce(session, news, { steps: own.steps, lockouts: whole.lockouts });
  session.previewsRestarts = news.dryRun && whole.cost.restarts > 0;
  // `holdsServer`: a CA rotation is paused, so the members keep serving their old server certificate.
  const pausedFrom = holdsServer && (previousTlsOf(olds) ?? news.spec.tls);
  const spec = { ...news.spec, pausedFrom, revocations, podDefaults };
  // An interrupted update may have deleted the workload without creating its replacement.
  const deleted = olds.replacedWorkload ?? (startsOver && session.recordedWorkload);
  const replacedWorkload = startsOver?.replaced ?? (workloadUid === undefined ? deleted : undefined);
  const inputs = {
    spec,
    operation,
    plan,
    wholePlan,
    cost: whole.cost,
    workloadUid,
    replacedWorkload,
    replaces: replacedWorkload ? "the workload of a cluster that has never formed" : undefined,
  };
  // The rest is for previews only: let later resources predict their outputs.
  if (!news.dryRun) return inputs;
  session.renewals = renewals;
  session.onlyReconnects = isReconnected(olds, news) && !differs(olds, { ...news, ...inputs });
  return { ...inputs, trustRevision };
}

/** Builds the engine's request. In a preview, TrustBundle's results and a newly created CA may be unknown. */
function requestOf(
  olds: Partial<RolloutInputs>,
  news: RolloutInputs,
  { remakesBackupClaim }: Session,
): secondHalf.Request {
  const { spec, settled, ca, caKey, leaves } = news;
  return {
    spec: declaredSpec(spec),
    last: olds.spec && declaredSpec(olds.spec),
    remakesBackupClaim,
    ...claimOf(olds, news),
    earlier: news.lastRestore && withDestructive([], news.lastRestore),
    revocations: news.lastRevocations,
    passwords: news.lastPasswords,
    finalCas: ifKnown(settled),
    ca: ifKnown(ca),
    createsCaKey: isUnknown(caKey),
    awaits: news.dryRun && news.awaits,
    createsNoObjects: news.createsNoObjects,
    leaves: typeof leaves === "string" ? {} : leaves,
    formerTls: previousTlsOf(olds),
    formerLeaf: isUnknown(news.formerLeaf) ? "unknown" : (news.formerLeaf ?? undefined),
    renewed: leaves !== undefined && !same(olds.leaves, leaves),
  };
}

function previousTlsOf({ spec }: Partial<RolloutInputs>): TlsSpec | undefined {
  return spec?.pausedFrom ?? spec?.tls;
}

function differs(olds: Partial<RolloutInputs>, news: RolloutInputs): boolean {
  // Pulumi would try to import a workload that is gone.
  if (olds.workloadChange?.created !== undefined && news.workloadUid === undefined) return true;
  // A `sketch` means that the preview assumed some values of the spec, and these may turn out to differ.
  return hasWork(olds, news) || news.sketch !== undefined;
}
