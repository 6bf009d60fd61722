import type { EtcdSpec, OperationKind } from "../../config";
import { trustRevision } from "../../manifests";
import type { UpdateRequest } from "../action";
import { clockSkew, explainFailure, lateClockProblem } from "../checks";
import { early, readBundle, readRecord, refuse, type UpdateRecord } from "../cluster";
import { startOver } from "../operations/create";
import type { KubePorts } from "../ports";
import { keepsOldServerCert } from "../tls";
import type { Trust } from "../x509";
import { comingRevision, comingRevocations } from "./coming-revision";
import { type Execution, execute } from "./execution";
import { planAhead, runAfterFailedCreation } from "./failed-creation";
import { type Findings, withLockouts, withPlan } from "./findings";
import { findLosses, judgeLosses, type Loss } from "./lockout";
import { beforeCertificates } from "./order";
import type { Planner } from "./planner";
import { comingUserSteps, planTokens, restartForTokens, type TokenWork } from "./tokens";
import { wholeUpdate } from "./whole";

export interface RolloutRequest extends UpdateRequest {
  /** Whether any certificate that does not come from cert-manager has changed since the last update. */
  renewed?: boolean;
  /** What the TrustBundle resource did in this update. It is included in the outcome. */
  firstRecord?: UpdateRecord | undefined;
  /** From the preview right before the update. */
  tokens?: TokenWork | undefined;
}

export interface Preview extends Findings {
  operation: OperationKind;
  /** The plan as readable lines; empty if there is nothing to do. */
  plan: string[];
  /** Whether members serve a copy of their old server certificate afterwards. */
  holdsServer?: true;
  /** The revision of the trust bundle afterwards; absent if the preview cannot know it. */
  trustRevision?: string;
  /** The number of the revocation list afterwards; absent if nothing was revoked. */
  revocations?: number | undefined;
  /** Absent if no workload is affected. */
  tokens?: TokenWork;
  /** Set if the cluster will be recreated. `replaced` is the uid of the workload, if Pulumi must replace it. */
  startsOver?: { replaced: string | undefined };
}

export interface Outcome extends UpdateRecord {
  operation: OperationKind;
  /** Revision of the trust bundle in the member template; absent on a plain cluster. */
  trustRevision?: string;
  /** The number of the revocation list that members read; absent if nothing was revoked. */
  revocations?: number;
}

/** Previews an update of the running cluster, without changing anything. Throws `Refusal` with all problems. */
export async function previewRollout(ports: KubePorts, request: RolloutRequest, previous?: EtcdSpec): Promise<Preview> {
  const [begun, skew] = [early(planAhead(ports, request, previous)), clockSkew(ports)];
  // Await this first, because it gives the clearest error if Kubernetes is unreachable.
  await skew;
  const { planner, attempt } = await begun;
  let losses: Promise<Loss[]> | undefined;
  const planFirstHalf = async (): Promise<Trust | undefined> => {
    const finalCas = request.spec.tls && (await beforeCertificates(planner));
    // TrustBundle's preview shows these steps. Only the resulting state matters here.
    planner.leaveOut();
    return finalCas;
  };
  const firstHalf = async (): Promise<Trust | undefined> => {
    const finalCas = request.finalCas === undefined ? await planFirstHalf() : { pem: request.finalCas };
    losses = early(findLosses(planner, finalCas));
    return finalCas;
  };
  const preview = await previewOf(
    planner,
    async () => {
      if (attempt) await planner.do(startOver, attempt);
      return { operation: await planner.do(wholeUpdate, { firstHalf, renewed: request.renewed }) };
    },
    skew,
  );
  const replaced = attempt?.isReplaced ? attempt.workload?.uid : undefined;
  const end = attempt ? { startsOver: { replaced } } : await comingRevision(planner);
  const lockouts = await judgeLosses(planner, (await losses) ?? []);
  return { ...withLockouts(preview, lockouts), ...end, ...(await comingRevocations(planner)) };
}

/** Runs `play`, and builds the preview from what the planner has collected. */
export async function previewOf<T extends Pick<Preview, "operation">>(
  planner: Planner,
  play: () => Promise<T>,
  measured = clockSkew(planner.cluster.ports),
): Promise<Preview & T> {
  const skew = await measured;
  const result = await play().catch(async (error) => {
    throw await explainFailure(planner.cluster, error);
  });
  const { lockout, work } = await planTokens(planner, await comingUserSteps(planner));
  await planner.do(restartForTokens, work);
  const preview = withPlan({
    ...planner.findings,
    ...result,
    ...(lockout && { lockouts: [lockout] }),
    ...(Object.values(work).flat().length > 0 && { tokens: work }),
    ...((await keepsOldServerCert(planner)) && { holdsServer: true as const }),
  });
  if (!skew) return preview;
  const issues = result.operation === "add" || preview.steps.some(({ kind }) => kind === "await-serving");
  const problem = issues ? lateClockProblem(skew) : undefined;
  refuse(problem ? [problem] : []);
  return { ...preview, notes: [skew.text, ...preview.notes] };
}

/** Updates the running members to the spec. If there are none yet, no member is restarted. */
export function runRollout(ports: KubePorts, request: RolloutRequest, previous?: EtcdSpec): Promise<Outcome> {
  const { finalCas, renewed, tokens } = request;
  const firstHalf = async () => (finalCas === undefined ? undefined : { pem: finalCas });
  const run = async (execution: Execution): Promise<Outcome> =>
    outcomeOf(execution, await execution.do(wholeUpdate, { firstHalf, renewed, tokens }));
  return execute(ports, request, previous, (execution) => runAfterFailedCreation(execution, true, run));
}

export async function outcomeOf({ cluster, journal }: Execution, operation: OperationKind): Promise<Outcome> {
  const [bundle, { list } = {}] = cluster.spec.tls ? await Promise.all([readBundle(cluster), readRecord(cluster)]) : [];
  const trust = { ...(bundle && { trustRevision: trustRevision(bundle) }), ...(list && { revocations: list.number }) };
  return { operation, ...journal.record(), ...trust };
}
