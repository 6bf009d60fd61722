import type { EtcdSpec, OperationKind } from "../../config";
import { trustRevision } from "../../manifests";
import type { UpdateRequest } from "../action";
import { clockSkew, lateClockProblem, withClockSkew, withMissingPods } from "../checks";
import { Cluster, early, Journal, type Record, readBundle, refuse, withFailureEvent, withLease } from "../cluster";
import type { KubePorts } from "../ports";
import { SERVE_STEP, staysHeld } from "../tls";
import type { Trust } from "../x509";
import { Execution } from "./execution";
import { type Findings, withPlan } from "./findings";
import { findLockouts } from "./lockout";
import { widen } from "./order";
import { Rehearsal } from "./rehearsal";
import { wholeUpdate } from "./whole";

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
  /** Whether members serve a copy of their old server certificate afterwards. */
  holdsServer?: true;
}

export interface Outcome extends Record {
  operation: OperationKind;
  /** Revision of the trust bundle in the member template; absent on a plain cluster. */
  trustRevision?: string;
}

/** Previews an update of the running cluster, without changing anything. Throws `Refusal` with all problems. */
export async function previewRollout(ports: KubePorts, request: RolloutRequest, previous?: EtcdSpec): Promise<Preview> {
  const rehearsal = new Rehearsal(new Cluster(ports, request.spec), request, previous);
  let lockouts: Promise<Pick<Findings, "lockouts">> | undefined;
  const rehearseWidening = async (): Promise<Trust | undefined> => {
    const settled = request.spec.tls && (await widen(rehearsal));
    // The preview of TrustBundle shows these steps. Here only the resulting state counts.
    rehearsal.leaveOut();
    return settled;
  };
  const firstHalf = async (): Promise<Trust | undefined> => {
    const settled = request.settled === undefined ? await rehearseWidening() : { pem: request.settled };
    lockouts = early(findLockouts(rehearsal, settled));
    return settled;
  };
  const preview = await previewOf(rehearsal, () => wholeUpdate(rehearsal, firstHalf, request.renewed));
  return { ...preview, ...(await lockouts) };
}

/** What a rehearsal has found when `play` has ended. */
export async function previewOf(rehearsal: Rehearsal, play: () => Promise<OperationKind>): Promise<Preview> {
  const { ports } = rehearsal.cluster;
  const skew = await clockSkew(ports);
  const operation = await withClockSkew(ports, play);
  const preview = withPlan({
    ...rehearsal.findings,
    operation,
    ...((await staysHeld(rehearsal)) && { holdsServer: true as const }),
  });
  if (!skew) return preview;
  const issues = operation === "add" || preview.steps.some(({ kind }) => kind === SERVE_STEP.kind);
  const problem = issues ? lateClockProblem(skew) : undefined;
  refuse(problem ? [problem] : []);
  return { ...preview, notes: [skew.text, ...preview.notes] };
}

/** Updates the running members to the spec. If there are none yet, no member is restarted. */
export function carryOut(ports: KubePorts, request: RolloutRequest, previous?: EtcdSpec): Promise<Outcome> {
  const { spec, holder, settled, renewed } = request;
  const firstHalf = async () => (settled === undefined ? undefined : { pem: settled });
  const update = async (guarded: KubePorts): Promise<Outcome> => {
    const execution = new Execution(new Cluster(guarded, spec), request, previous, new Journal(guarded, spec));
    const whole = () => wholeUpdate(execution, firstHalf, renewed);
    return outcomeOf(execution, await withMissingPods(execution.cluster, whole));
  };
  return withFailureEvent(ports, spec, () => withClockSkew(ports, () => withLease(ports, spec, holder, update)));
}

export async function outcomeOf({ cluster, journal }: Execution, operation: OperationKind): Promise<Outcome> {
  const bundle = cluster.spec.tls && (await readBundle(cluster));
  return { operation, ...journal.record(), ...(bundle && { trustRevision: trustRevision(bundle) }) };
}
