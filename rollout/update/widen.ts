import type { EtcdSpec } from "../../config";
import { trustRevision } from "../../manifests";
import { demandAuthentication, demandRights, withClockSkew } from "../checks";
import { Cluster, Journal, type Record, withFailureEvent, withLease } from "../cluster";
import type { Ports } from "../ports";
import { demandGivenSecrets, issuersOf, sourceOf } from "../sources";
import type { UpdateRequest } from "./actions";
import { Execution } from "./execution";
import { type Findings, withPlan } from "./findings";
import { restoreBundle, widen } from "./order";
import { demandQuota } from "./quota";
import { Rehearsal } from "./rehearsal";

export interface TrustRequest extends UpdateRequest {
  /** The spec of the last update; absent if the cluster is new. */
  previous?: EtcdSpec;
}

export interface TrustPreview extends Findings {
  /** The texts of the steps. */
  plan: string[];
  /** What the trust bundle will hold in the end, PEM; absent if the preview cannot know it. */
  settled?: string;
  /** Whether a CA has to be added to the trust bundle, or members have to be restarted to trust it. */
  unfinished: boolean;
}

export interface TrustOutcome extends Record {
  /** What the trust bundle holds now, PEM: every CA that some member or leaf certificate still needs. */
  caBundle: string;
  revision: string;
  /** What it will hold once nothing of the old CA is served any more, PEM. */
  settled: string;
}

/** Previews widening the trust bundle, without changing anything. Throws `Refusal`. */
export async function previewTrust(ports: Ports, request: TrustRequest): Promise<TrustPreview> {
  const { spec, previous } = request;
  const cluster = new Cluster(ports, spec);
  await demandRights(cluster);
  await demandGivenSecrets(cluster);
  const act = await Rehearsal.begin(cluster, request, previous);
  await demandAuthentication(act.live.observation.cluster, act.live.observation.pods);
  await demandQuota(act.live.observation, spec, previous);
  const settled = await widen(act);
  const isKnown = settled !== undefined && settled.coming === undefined;
  const changes = act.steps.length > issuersOf(spec).length;
  return {
    ...withPlan(act.findings),
    ...(isKnown && { settled: settled.pem! }),
    unfinished: changes || (settled === undefined && (await willIssue(cluster, act))),
  };
}

/**
 * Whether an issuer with an unknown CA will issue certificates in this update: then the update must first learn its CA.
 */
async function willIssue(cluster: Cluster, { previous, live }: Rehearsal): Promise<boolean> {
  return (await sourceOf(cluster.spec).preview(cluster, { previous, settled: live.bundle?.pem })).length > 0;
}

/**
 * Adds the CAs of the spec's certificates to the trust bundle, and restarts the members that must read it. A leaf
 * certificate of a new CA may be issued only afterwards.
 */
export function widenTrust(ports: Ports, request: TrustRequest): Promise<TrustOutcome> {
  const { spec, holder } = request;
  return withFailureEvent(ports, spec, () =>
    withClockSkew(ports, () => withLease(ports, spec, holder, (guarded) => widenAlone(guarded, request))),
  );
}

async function widenAlone(ports: Ports, request: TrustRequest): Promise<TrustOutcome> {
  const cluster = new Cluster(ports, request.spec);
  const journal = new Journal(ports, request.spec);
  await demandGivenSecrets(cluster);
  const act = new Execution(cluster, request, request.previous, journal);
  const settled = (await widen(act))!.pem!;
  // Somebody may have deleted it since.
  await restoreBundle(act);
  const caBundle = (await act.look()).bundle!.pem!;
  return { caBundle, revision: trustRevision(caBundle), settled, ...journal.record() };
}
