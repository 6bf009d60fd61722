import { classify, type EtcdSpec, type OperationKind } from "../../config";
import { stageOf, trustRevision } from "../../manifests";
import { deleteUnusedSecrets, hasUnusedSecrets } from "../certificates";
import {
  checkOwnership,
  checkPrerequisites,
  checkReplacement,
  clockSkew,
  demandAuthentication,
  lateClockProblem,
  refuseForeign,
  withClockSkew,
} from "../checks";
import {
  Cluster,
  FatalError,
  isMigrated,
  Journal,
  type Observation,
  pruneBundle,
  type Record,
  readBundle,
  refuse,
  textsOf,
  withFailureEvent,
  withLease,
} from "../cluster";
import { readStorage, storageNotes } from "../maintenance";
import type { Ports } from "../ports";
import { followProblems, leftForGoodNotes, oldSettingsNotes, planSize, sizePlanStep } from "../size";
import { memberStates } from "../walk";
import { mergeTrust, type Trust } from "../x509";
import type { Actions, UpdateRequest } from "./actions";
import { Execution, lookAt } from "./execution";
import { type Findings, withPlan } from "./findings";
import { planFirst } from "./first";
import { refuseUnhealthy } from "./health";
import { lostQuorumWarnings } from "./lost-quorum";
import { hasTlsMembers, planFinal, settle, widen } from "./order";
import { demandQuota } from "./quota";
import { Rehearsal } from "./rehearsal";
import { resumeMigration } from "./resume";
import { DROP_STEP, SERVE_STEP } from "./steps";

export interface RolloutRequest extends UpdateRequest {
  /** What the trust bundle will hold in the end, PEM, from TrustBundle; absent as long as that is not known. */
  settled?: string;
  /** Whether certificates that cert-manager does not make differ from those of the last update. */
  renewed?: boolean;
}

export interface Preview extends Findings {
  operation: OperationKind;
  /** The plan as readable lines; empty if there is nothing to do. */
  plan: string[];
}

export interface Outcome extends Record {
  operation: OperationKind;
  /** Revision of the trust bundle in the member template; absent on a plain cluster. */
  trustRevision?: string;
}

/**
 * What comes before the second half of an update. Returns what the trust bundle will hold in the end, if that is known.
 */
export type FirstHalf<A extends Actions = Actions> = (act: A) => Promise<Trust | undefined>;

/** Previews an update of the running cluster, without changing anything. Throws `Refusal` with all problems. */
export function previewRollout(ports: Ports, request: RolloutRequest, previous?: EtcdSpec): Promise<Preview> {
  return previewUpdate(ports, request, previous, async (act) => {
    if (request.settled !== undefined) return { pem: request.settled };
    const settled = request.spec.tls && (await widen(act));
    // The preview of TrustBundle shows these steps. Here only the resulting state counts.
    act.leaveOut();
    return settled;
  });
}

/** As `previewRollout`, but the plan also shows the first half of the update. */
export async function previewUpdate(
  ports: Ports,
  request: RolloutRequest,
  previous: EtcdSpec | undefined,
  firstHalf: FirstHalf<Rehearsal>,
): Promise<Preview> {
  const skew = await clockSkew(ports);
  const preview = await withClockSkew(ports, () => rehearse(ports, request, previous, firstHalf));
  if (!skew) return preview;
  const issues = preview.operation === "add" || preview.steps.some(({ kind }) => kind === SERVE_STEP.kind);
  const problem = issues ? lateClockProblem(skew) : undefined;
  refuse(problem ? [problem] : []);
  return { ...preview, notes: [skew.text, ...preview.notes] };
}

async function rehearse(
  ports: Ports,
  request: RolloutRequest,
  previous: EtcdSpec | undefined,
  firstHalf: FirstHalf<Rehearsal>,
): Promise<Preview> {
  const { spec } = request;
  // Problems of the config alone come first.
  const operation = classify(previous, spec);
  const cluster = new Cluster(ports, spec);
  // Without the kinds and rights that are missing, nothing below can be asked.
  refuse(await checkPrerequisites(cluster, previous));
  const act = await Rehearsal.begin(cluster, request, previous);
  const { observation } = act.live;
  if (!observation.workload)
    return withPlan({ ...(await planFirst(observation, previous)), operation: operation.kind });
  refuse(checkOwnership(spec, request, observation.workload, previous));
  refuse(checkReplacement(spec, observation.workload, previous));
  refuse(await followProblems(observation, spec, previous));
  await demandAuthentication(observation.cluster, observation.pods);
  await demandQuota(observation, spec, previous);
  await settle(act, await firstHalf(act), request.renewed);
  const { findings } = act;
  const { steps, notes, warnings = [] } = findings;
  const lost = act.restores ? [] : lostQuorumWarnings(observation, act.ledger);
  if (lost.length > 0) findings.warnings = [...lost, ...warnings];
  if (await hasUnusedSecrets(cluster, previous)) steps.push(DROP_STEP);
  if ((act.firstRestart || act.leaving || act.maintains || act.moves) && !act.heals && !act.replaces && !act.restores) {
    // The update adds CAs to the trust bundle first. Members may serve certificates of these already.
    const pem = mergeTrust(act.live.bundle, act.firstRestart?.bundle)?.pem;
    const cluster = pem === undefined ? observation.cluster : observation.cluster.trusting(pem);
    await refuseUnhealthy(cluster, act.firstRestart ? undefined : (act.leaving ?? []), act.disarms);
  }
  if (!isMigrated(observation.workload, spec)) notes.push(...(await oldSettingsNotes(cluster)));
  else notes.push(...leftForGoodNotes(spec));
  if (!act.maintains) notes.push(...storageNotes(await readStorage(observation.cluster, observation.pods)));
  if (steps.length > 0 && losesUnknownTls(observation, spec, previous)) {
    return withPlan({ ...findings, operation: "remove", notes: [unknownTls(spec), ...notes] });
  }
  const kind = steps.length > 0 && operation.kind === "none" ? act.kind : operation.kind;
  return withPlan({ ...findings, operation: kind });
}

/**
 * Whether the update would remove TLS that neither config nor state know, because they are older than the cluster (a
 * backup, an old commit).
 */
function losesUnknownTls(observation: Observation, spec: EtcdSpec, previous: EtcdSpec | undefined): boolean {
  // If a change that adds TLS was interrupted and is reverted, only some members have it.
  const all = observation.pods.every(({ annotations }) => stageOf(annotations)?.peer === "tls");
  return !spec.tls && !previous?.tls && hasTlsMembers(observation) && all;
}

function unknownTls({ namespace, name }: EtcdSpec): string {
  return `the members of ${namespace}/${name} run TLS, which neither this config nor the stack's state has: the update removes it. If config or state are older than the cluster, set etcd:tls as in the running cluster`;
}

/** Updates the running members to the spec. If there are none yet, no member is restarted. */
export function carryOut(ports: Ports, request: RolloutRequest, previous?: EtcdSpec): Promise<Outcome> {
  const { spec, holder, settled } = request;
  const firstHalf = async () => (settled === undefined ? undefined : { pem: settled });
  const update = (guarded: Ports) => carryOutUpdate(guarded, request, previous, firstHalf);
  return withFailureEvent(ports, spec, () => withClockSkew(ports, () => withLease(ports, spec, holder, update)));
}

/** As `carryOut`, but with the first half of the update. The caller must hold the Lease. */
export async function carryOutUpdate(
  ports: Ports,
  request: RolloutRequest,
  previous: EtcdSpec | undefined,
  firstHalf: FirstHalf<Execution>,
  journal = new Journal(ports, request.spec),
): Promise<Outcome> {
  const { spec } = request;
  const operation = classify(previous, spec);
  const cluster = new Cluster(ports, spec);
  await refuseForeign(cluster, request, previous);
  await resumeMigration(cluster, request, journal);
  const act = new Execution(cluster, request, previous, journal);
  await settle(act, await firstHalf(act), request.renewed);
  if (act.before.observation.workload) {
    await demandSettled(cluster, request);
    if (spec.tls) await pruneBundle(cluster);
    if (await deleteUnusedSecrets(cluster, previous)) journal.note(DROP_STEP, "", "CertificateSynced");
    journal.condition("UpdateDatabase", "every member matches the spec");
  }
  journal.succeeded(operation.kind);
  const bundle = await readBundle(cluster);
  return {
    operation: operation.kind,
    ...journal.record(),
    ...(spec.tls && bundle && { trustRevision: trustRevision(bundle) }),
  };
}

/**
 * Throws if steps are left: somebody may have changed the workload or the members during the last pass. A member whose
 * pod somebody else has just removed is awaited: it comes back from the new template.
 */
async function demandSettled(cluster: Cluster, request: UpdateRequest): Promise<void> {
  const left = await cluster.wait("every member to be back after the last step", async () => {
    const state = await lookAt(cluster, request);
    const { observation } = state;
    const { steps } = planFinal(request, state).plan;
    const lines = textsOf([...steps, ...planSize(observation, request.spec).steps.map(sizePlanStep)]);
    const down = memberStates(observation.cluster.spec, observation).find(({ ready }) => !ready);
    return lines.length > 0 && down ? `${down.name} is not ready` : { done: lines };
  });
  if (left.length > 0)
    throw new FatalError(`the update has ended, but these steps are left: ${left.join("; ")}. Run the update again`);
}
